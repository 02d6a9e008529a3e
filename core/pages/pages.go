// Package pages shows an archive in a browser: its runs, what they come to, and a run
// while it happens. It prints the values and tables that the terminal has, in the frame
// of core/report, and is whole without scripts.
//
// It only reads, and answers nobody but the person who started it, or who has its token:
// see guard.go.
package pages

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
)

// Commands writes the commands that do what a page does.
type Commands interface {
	Runs(selection string) string
	Show(run int64) string
	Compare(selection, by, versus string) string
	Plot(kind, selection string, options kinds.Options) string
	Report(selection, versus string) string
	Query(query string) string
	Check(store string) string
}

// Server answers requests for pages.
type Server struct {
	Archive  *archive.Archive
	Program  string // that charts name
	Commands Commands
	// MarginFlag is the flag that gives the equivalence margin to these commands.
	MarginFlag string
	// MetricFlag is the flag that adds metrics to them.
	MetricFlag string
	Names      []string // of this machine, by which it may be asked beside its addresses
	Token      string   // that a browser must have; empty: none
	Cache      string   // folder for pictures that took long; empty: they are drawn again

	busy chan struct{} // has room for what may be computed at once
	live *hub
}

// The limits of what one request may cost.
const (
	atOnce    = 4               // pages that are computed at the same time
	patience  = time.Minute     // for a page
	writeTime = 2 * time.Minute // until a browser has read a page
)

//go:embed pages.html
var pagesHTML string

//go:embed static
var static embed.FS

var templates = template.Must(report.Template().Funcs(template.FuncMap{"time": timeOf}).Parse(pagesHTML))

// Handler returns what answers requests. It ends what it does beside them with the
// context.
func (s *Server) Handler(ctx context.Context) http.Handler {
	s.busy = make(chan struct{}, atOnce)
	s.live = newHub(ctx, s.Archive)
	mux := http.NewServeMux()
	for pattern, answer := range map[string]func(http.ResponseWriter, *http.Request) error{
		"/{$}":                       s.runs,
		"/experiments":               s.experiments,
		"/runs/{run}":                s.run,
		"/runs/{run}/throughput.svg": s.sparkline,
		"/compare":                   s.compare,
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

// limited answers a request when there is time for it, and says what went wrong.
func (s *Server) limited(answer func(http.ResponseWriter, *http.Request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		select {
		case s.busy <- struct{}{}:
			defer func() { <-s.busy }()
		case <-ctx.Done():
			http.Error(w, "There is too much to do at the moment: try again.", http.StatusServiceUnavailable)
			return
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTime)) // a recorder has none
		out := &answering{ResponseWriter: w, root: rootFrom(r)}
		if err := answer(out, r.WithContext(ctx)); err != nil {
			s.fail(out, r, err)
		}
	})
}

// answering knows whether an answer has begun.
type answering struct {
	http.ResponseWriter
	page  bool // its frame is open
	begun bool
	root  string // the relative address of the first page
}

// rootFrom returns the address of the first page, relative to the requested one.
func rootFrom(r *http.Request) string {
	return cmp.Or(strings.Repeat("../", strings.Count(r.URL.EscapedPath(), "/")-1), "./")
}

// relative makes the links in some HTML relative, so that they work under any path prefix
// of a proxy. Text never matches, because its quotes are escaped.
func (a *answering) relative(html string) string {
	for _, attribute := range []string{` href="`, ` src="`, ` action="`} {
		html = strings.ReplaceAll(html, attribute+"/", attribute+a.root)
	}
	return html
}

// unbuffered tells nginx to pass a response on as it is written.
func unbuffered(w http.ResponseWriter) { w.Header().Set("X-Accel-Buffering", "no") }

func (a *answering) Write(b []byte) (int, error) {
	a.begun = true
	return a.ResponseWriter.Write(b)
}

func (a *answering) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// notFound is the error of what there is not.
type notFound struct{ text string }

func (e *notFound) Error() string { return e.text }

// mistake is an error of what was asked for.
type mistake struct{ text string }

func (e *mistake) Error() string { return e.text }

func mistakef(text string, args ...any) error { return &mistake{fmt.Sprintf(text, args...)} }

// fail says on a page what went wrong, below what is there of it already.
func (s *Server) fail(w *answering, r *http.Request, err error) {
	if r.Context().Err() != nil && !errors.Is(err, context.DeadlineExceeded) {
		return // nobody reads it
	}
	if w.begun && !w.page {
		panic(http.ErrAbortHandler) // so that the browser knows that the file is not whole
	}
	status, title := http.StatusInternalServerError, "This did not work"
	var missing *notFound
	var wrong *mistake
	switch {
	case errors.As(err, &missing), errors.Is(err, archive.ErrNoRun), errors.Is(err, archive.ErrNoExperiment):
		status, title = http.StatusNotFound, "Not found"
	case errors.As(err, &wrong):
		status, title = http.StatusBadRequest, "This cannot be shown"
	case errors.Is(err, context.DeadlineExceeded):
		err = fmt.Errorf("this took longer than %s: select less", format.ExactDuration(patience))
	}
	if !w.begun {
		w.Header().Del("Content-Disposition")
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.WriteHeader(status)
		_ = s.begin(w, frame{Title: title}) // the reader has gone
		if text := r.FormValue("select"); text != "" && len(text) <= longest {
			_ = execute(w, "choosing", choosing{Action: r.URL.Path, Select: text, Command: s.Commands.Runs(text), Button: "Again"})
		}
	}
	_ = execute(w, "failed", err.Error())
	if w.page {
		_ = s.end(w)
	}
}

// frame is what stands around a page.
type frame struct {
	Title, Lead string
	Here        string // the place that it belongs to
	Archive     string
}

// Place is a page that all others lead to.
type Place struct{ Name, Address string }

// Places are those pages.
func (frame) Places() []Place {
	return []Place{{"Runs", "/"}, {"Experiments", "/experiments"}, {"Live", "/live"}, {"Compare", "/compare"}, {"History", "/charts/history"}, {"SQL", "/sql"}, {"Workloads", "/workloads"}, {"Plugins", "/plugins"}}
}

// begin writes what stands above a page.
func (s *Server) begin(w http.ResponseWriter, f frame) error {
	f.Archive = filepath.Base(s.Archive.Path())
	if out, is := w.(*answering); is {
		out.page = true
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	unbuffered(w)
	return execute(w, "head", f)
}

// waiting sends what there is of a page, and says what is done until the rest comes.
func waiting(w http.ResponseWriter, doing string) error {
	if err := execute(w, "waits", doing); err != nil {
		return err
	}
	_ = http.NewResponseController(w).Flush() // a recorder has all at the end
	return nil
}

func (s *Server) end(w http.ResponseWriter) error { return execute(w, "foot", nil) }

// page writes a page of one piece.
func (s *Server) page(w http.ResponseWriter, f frame, parts ...part) error {
	if err := s.begin(w, f); err != nil {
		return err
	}
	for _, p := range parts {
		if err := execute(w, p.template, p.of); err != nil {
			return err
		}
	}
	return s.end(w)
}

// part is a template with what it shows.
type part struct {
	template string
	of       any
}

// execute writes a template in one piece. What would steer the reader's screen stands
// there as escapes.
func execute(w io.Writer, name string, of any) error {
	var b bytes.Buffer
	if err := templates.ExecuteTemplate(&b, name, of); err != nil {
		return err
	}
	html := format.Plain(b.String())
	if out, is := w.(*answering); is {
		html = out.relative(html)
	}
	_, err := io.WriteString(w, html)
	return err
}

// timeOf writes a moment in UTC, as the page says below, which scripts write in the
// reader's zone too.
func timeOf(at time.Time) template.HTML {
	at = at.UTC()
	return template.HTML(fmt.Sprintf(`<time datetime="%s">%s</time>`, at.Format(time.RFC3339), at.Format(time.DateTime)))
}

// static answers with the files that pages load.
func (s *Server) static(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("file")
	switch name {
	case "style.css":
		own, _ := static.ReadFile("static/pages.css") // they are embedded
		charts, _ := static.ReadFile("static/uplot/uPlot.min.css")
		w.Header().Set("Content-Type", "text/css; charset=utf-8")
		_, _ = io.WriteString(w, report.Style+string(charts)+string(own)) // the reader has gone
	case "charts.js":
		w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
		_, _ = io.WriteString(w, report.Script)
	case "uPlot.esm.js":
		http.ServeFileFS(w, r, static, "static/uplot/"+name)
	default:
		http.ServeFileFS(w, r, static, "static/"+name)
	}
}
