// Package web is the web UI. It shows an archive's runs, their results, and the run in
// progress. It renders the same values and tables as the terminal, using the templates of
// internal/view/terminal, and works without JavaScript.
//
// The server is read-only and serves only the local user or clients that have its token: see
// access_control.go.
package web

import (
	"context"
	"net/http"

	"github.com/benchctl/benchctl/internal/app/answering"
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
	// AnswerStyle returns the style of an answer on a page, with or without all notes.
	AnswerStyle(notes bool) answering.Style
}

// Server serves the web UI.
type Server struct {
	Archive  *archive.Archive
	Program  string // the program name and version recorded in charts
	Commands Commands
	Names    []string // accepted host names, in addition to IP addresses
	Token    string   // the required access token; empty if there is none
	Cache    string   // the directory for expensive charts; empty disables caching

	busy chan struct{} // a semaphore that limits concurrent requests
	live *hub
}

// Handler returns the HTTP handler. Its background work stops when ctx is cancelled.
func (s *Server) Handler(ctx context.Context) http.Handler {
	s.busy = make(chan struct{}, atOnce)
	s.live = newHub(ctx, s.Archive)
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
