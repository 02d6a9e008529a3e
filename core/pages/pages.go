// Package pages is the web UI. It shows an archive's runs, their results, and the run in
// progress. It renders the same values and tables as the terminal, using the templates of
// core/report, and works without JavaScript.
//
// The server is read-only and serves only the local user or clients that have its token: see
// guard.go.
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
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// Commands builds the command line that is equivalent to each page.
type Commands interface {
	Runs(selection string) string
	Show(run int64) string
	Compare(selection, by, versus string) string
	Plot(kind, selection string, options kinds.Options) string
	Report(selection, versus string) string
	Query(query string) string
	Check(store string) string
}

// CommandLiner is an optional interface of [Commands] for the pages that it has no method for.
type CommandLiner interface {
	// CommandLine returns the line that runs a subcommand with arguments. It omits empty ones.
	CommandLine(words ...string) string
}

// commandLine returns the line that runs a subcommand on the archive.
func (s *Server) commandLine(words ...string) string {
	if c, ok := s.Commands.(CommandLiner); ok {
		return c.CommandLine(words...)
	}
	line := "benchctl"
	for _, word := range words {
		if word != "" {
			line += " " + escape.Shell(word)
		}
	}
	return line
}

// Server serves the web UI.
type Server struct {
	Archive  *archive.Archive
	Program  string // the program name and version recorded in charts
	Commands Commands
	// MarginFlag is the flag that passes the equivalence margin in the command lines from
	// Commands.
	MarginFlag string
	// MetricFlag is the flag that adds metrics in those command lines.
	MetricFlag string
	Names      []string // accepted host names, in addition to IP addresses
	Token      string   // the required access token; empty if there is none
	Cache      string   // the directory for expensive charts; empty disables caching

	busy chan struct{} // a semaphore that limits concurrent requests
	live *hub
}

// Request limits.
const (
	atOnce      = 4               // pages computed concurrently
	pageTimeout = time.Minute     // the timeout for computing a page
	writeTime   = 2 * time.Minute // the timeout for sending a page
)

//go:embed pages.html
var pagesHTML string

//go:embed filters.html
var filtersHTML string

//go:embed static
var static embed.FS

var templates = template.Must(report.Template().Funcs(template.FuncMap{"time": timeOf, "zone": currentZone}).Parse(pagesHTML + filtersHTML))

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
		"/difference":                s.difference,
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

// limited applies the concurrency limit and the timeouts to a handler, and renders its errors.
func (s *Server) limited(answer func(http.ResponseWriter, *http.Request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), pageTimeout)
		defer cancel()
		select {
		case s.busy <- struct{}{}:
			defer func() { <-s.busy }()
		case <-ctx.Done():
			http.Error(w, "The server is busy: try again.", http.StatusServiceUnavailable)
			return
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTime)) // test recorders do not support deadlines
		out := &trackingWriter{ResponseWriter: w, root: rootFrom(r)}
		if err := answer(out, r.WithContext(ctx)); err != nil {
			s.fail(out, r, err)
		}
	})
}

// trackingWriter is a ResponseWriter that tracks whether the response has started.
type trackingWriter struct {
	http.ResponseWriter
	page  bool // the page header has been written
	begun bool
	root  string // the relative URL of the home page
}

// rootFrom returns the URL of the home page, relative to the requested page.
func rootFrom(r *http.Request) string {
	return cmp.Or(strings.Repeat("../", strings.Count(r.URL.EscapedPath(), "/")-1), "./")
}

// relative makes the links in some HTML relative, so that they work under any path prefix
// of a proxy. Text content is never mistaken for a link, because its quotes are escaped.
func (a *trackingWriter) relative(html string) string {
	for _, attribute := range []string{` href="`, ` src="`, ` action="`} {
		html = strings.ReplaceAll(html, attribute+"/", attribute+a.root)
	}
	return html
}

// unbuffered tells nginx to pass a response on as it is written.
func unbuffered(w http.ResponseWriter) { w.Header().Set("X-Accel-Buffering", "no") }

func (a *trackingWriter) Write(b []byte) (int, error) {
	a.begun = true
	return a.ResponseWriter.Write(b)
}

func (a *trackingWriter) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// notFound is an error with HTTP status 404.
type notFound struct{ text string }

func (e *notFound) Error() string { return e.text }

// badRequest is an error in the request, with HTTP status 400.
type badRequest struct{ text string }

func (e *badRequest) Error() string { return e.text }

func badRequestf(text string, args ...any) error { return &badRequest{fmt.Sprintf(text, args...)} }

// fail renders an error, below any part of the page that was already sent.
func (s *Server) fail(w *trackingWriter, r *http.Request, err error) {
	if r.Context().Err() != nil && !errors.Is(err, context.DeadlineExceeded) {
		return // the client has disconnected
	}
	if w.begun && !w.page {
		panic(http.ErrAbortHandler) // so that the browser sees an incomplete download
	}
	status, title := http.StatusInternalServerError, "Request failed"
	var missing *notFound
	var wrong *badRequest
	switch {
	case errors.As(err, &missing), errors.Is(err, archive.ErrNoRun), errors.Is(err, archive.ErrNoExperiment):
		status, title = http.StatusNotFound, "Not found"
	case errors.As(err, &wrong):
		status, title = http.StatusBadRequest, "Invalid request"
	}
	if !w.begun {
		w.Header().Del("Content-Disposition")
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.WriteHeader(status)
		_ = s.begin(w, frame{Title: title}) // fails only if the client has disconnected
		if text := r.FormValue("select"); text != "" && len(text) <= longest {
			_ = execute(w, "choosing", selectionForm{Action: r.URL.Path, Select: text, Command: s.Commands.Runs(text), Button: "Retry"})
		}
	}
	_ = execute(w, "failed", errorText(err))
	if w.page {
		_ = s.end(w)
	}
}

func errorText(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Sprintf("the request took longer than %s: select fewer runs", format.ExactDuration(pageTimeout))
	}
	return input.Shorten(secret.Input.Hide(err.Error()))
}

// frame holds the data for a page's header.
type frame struct {
	Title, Lead string
	Here        string // the active navigation entry
	Archive     string
	OwnHeading  bool // the page writes its h1 itself
}

// Place is an entry in the navigation bar.
type Place struct{ Name, Address string }

// Places returns the entries of the navigation bar.
func (frame) Places() []Place {
	return []Place{{"Results", "/"}, {"Charts", "/charts"}, {"Runs", "/runs"}, {"SQL", "/sql"}}
}

// MorePlaces returns the entries of the navigation bar's menu.
func (frame) MorePlaces() []Place {
	return []Place{
		{"Experiments", "/experiments"},
		{"Live", "/live"},
		{"Compare", "/compare"},
		{"History", historyPath},
		{"Workloads", "/workloads"},
		{"Plugins", "/plugins"},
	}
}

// begin writes the page header.
func (s *Server) begin(w http.ResponseWriter, f frame) error {
	f.Archive = filepath.Base(s.Archive.Path())
	if out, is := w.(*trackingWriter); is {
		out.page = true
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	unbuffered(w)
	return execute(w, "head", f)
}

// flushWithProgress flushes the page so far, with a progress message that shows until the rest arrives.
func flushWithProgress(w http.ResponseWriter, doing string) error {
	if err := execute(w, "waits", doing); err != nil {
		return err
	}
	_ = http.NewResponseController(w).Flush() // without flushing, the page just arrives at the end
	return nil
}

func (s *Server) end(w http.ResponseWriter) error { return execute(w, "foot", nil) }

// page writes a complete page.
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

// part is a template name and its data.
type part struct {
	template string
	of       any
}

// execute renders a template in a single write, escaping control characters.
func execute(w io.Writer, name string, of any) error {
	var b bytes.Buffer
	if err := templates.ExecuteTemplate(&b, name, of); err != nil {
		return err
	}
	html := format.Plain(b.String())
	if out, is := w.(*trackingWriter); is {
		html = out.relative(html)
	}
	_, err := io.WriteString(w, html)
	return err
}

func currentZone() string { return calendar.Zone(time.Now()) }

// timeOf formats a time in the server's time zone, which selections use too. Scripts add the reader's time.
func timeOf(at time.Time) template.HTML { return timeAs(time.DateTime, at) }

func timeAs(layout string, at time.Time) template.HTML {
	shown := calendar.Local(at).Format(layout)
	return template.HTML(fmt.Sprintf(`<time datetime="%s">%s</time>`, at.UTC().Format(time.RFC3339), shown))
}

// static serves the style sheets, scripts and icon.
func (s *Server) static(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("file")
	switch name {
	case "style.css":
		own, _ := static.ReadFile("static/pages.css") // embedded files cannot fail to read
		filters, _ := static.ReadFile("static/filters.css")
		charts, _ := static.ReadFile("static/uplot/uPlot.min.css")
		w.Header().Set("Content-Type", "text/css; charset=utf-8")
		_, _ = io.WriteString(w, report.Style+string(charts)+string(own)+string(filters)) // fails only if the client has disconnected
	case "charts.js":
		w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
		_, _ = io.WriteString(w, report.Script)
	case "uPlot.esm.js":
		http.ServeFileFS(w, r, static, "static/uplot/"+name)
	default:
		http.ServeFileFS(w, r, static, "static/"+name)
	}
}
