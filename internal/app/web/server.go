// Package web is the web UI. It shows an archive's runs, their results, and the run in
// progress. It renders the same values and tables as the terminal, using the templates of
// internal/view/compose, and works without JavaScript.
//
// The server is read-only and serves only the local user or clients that have its token: see
// access_control.go.
package web

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"sync"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// Commands builds the command line that is equivalent to each page.
type Commands interface {
	Runs(selection string) string
	Show(run int64) string
	Answer(Question) string
	Plot(kind, selection string, options plot.Options) string
	Query(query string) string
	Check(store string) string
}

// Server serves the web UI.
type Server struct {
	Archive  *archive.Archive
	Program  string // the program name and version recorded in charts
	Commands Commands
	Names    []string // accepted host names, in addition to IP addresses
	Token    string   // the required access token; empty if there is none
	Cache    string   // the directory for expensive charts; empty disables caching
	Exits    bool     // the server exits at the end of an experiment: see [Server.Finish]

	busy chan struct{} // a semaphore that limits concurrent requests
	live *hub
}

// Handler returns the HTTP handler. Its background work stops when ctx is cancelled.
func (s *Server) Handler(ctx context.Context) http.Handler {
	s.busy = make(chan struct{}, maxConcurrentPages)
	s.live = &hub{ctx: ctx, server: s, viewers: map[chan []byte]bool{}}
	mux := http.NewServeMux()
	for pattern, answer := range map[string]func(http.ResponseWriter, *http.Request) error{
		"/{$}":                       s.firstPage,
		"/runs":                      s.runs,
		deckPath:                     s.deck,
		"/experiments":               s.experiments,
		"/experiments/{experiment}":  s.experiment,
		"/runs/{run}":                s.run,
		"/runs/{run}/throughput.svg": s.sparkline,
		"/compare":                   s.compare,
		"/difference":                s.redirectDifference,
		historyPath:                  s.history,
		"/charts":                    s.chart,
		"/charts/{kind}":             s.chart,
		"/files/{file}":              s.file,
		"/sql":                       s.sql,
		"/workloads":                 s.workloads,
		"/workloads/{sha256}":        s.workload,
		"/plugins":                   s.plugins,
		"/complete":                  s.complete,
		"/live":                      s.watch,
		"/":                          func(http.ResponseWriter, *http.Request) error { return &notFound{"There is no such page."} },
	} {
		mux.Handle("GET "+pattern, s.limited(answer))
	}
	mux.HandleFunc("GET /live/events", s.events)
	mux.HandleFunc("GET /static/{file}", s.static)
	return s.guarded(mux)
}

// Await is like [Server.Handler] for an archive that does not exist yet. Each request tries to open it, and
// until that succeeds, gets a waiting page that redirects to the live page.
func (s *Server) Await(ctx context.Context, path string, open func() (*archive.Archive, error)) http.Handler {
	var mu sync.Mutex
	var pages http.Handler
	opened := func() (_ http.Handler, err error) {
		mu.Lock()
		defer mu.Unlock()
		if pages == nil {
			ready := *s
			ready.Archive, err = open()
			if err != nil {
				return nil, err
			}
			pages = ready.Handler(ctx)
		}
		return pages, nil
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /static/{file}", s.static)
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		ready, err := opened()
		if err == nil {
			ready.ServeHTTP(w, r)
			return
		}
		why := part{"nothing", noRuns}
		if !errors.Is(err, archive.ErrMissing) {
			why = part{"failed", errorText(err)}
		}
		out := &trackingWriter{ResponseWriter: w, root: rootFrom(r), archive: path}
		w.Header().Set("Refresh", "2; url="+out.root+"live")
		_ = s.page(out, frame{Title: "Waiting for the first run", Archive: filepath.Base(path)}, why) // fails only if the client has disconnected
	})
	return s.guarded(mux)
}
