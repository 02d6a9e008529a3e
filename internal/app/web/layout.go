package web

import (
	"bytes"
	"embed"
	"fmt"
	"html"
	"html/template"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
)

//go:embed pages.html
var pagesHTML string

//go:embed filters.html
var filtersHTML string

//go:embed static
var static embed.FS

var templates = template.Must(page.Template().Funcs(template.FuncMap{"time": timeOf, "zone": currentZone}).Parse(pagesHTML + filtersHTML))

// frame holds the data for a page's header.
type frame struct {
	Title, Lead string
	Here        string // the active navigation entry
	Archive     string
	Status      int  // 0 means OK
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
	if s.Archive != nil {
		f.Archive = filepath.Base(s.Archive.Path())
	}
	if out, is := w.(*trackingWriter); is {
		out.page = true
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	unbuffered(w)
	if f.Status != 0 {
		w.WriteHeader(f.Status)
	}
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
	markup := format.Plain(b.String())
	if out, is := w.(*trackingWriter); is {
		markup = completeCommands(relative(markup, out.root), out.archive)
	}
	_, err := io.WriteString(w, markup)
	return err
}

// printedCommand matches an element that holds one command, whose words may be spans.
var printedCommand = regexp.MustCompile(`(<(?:code|pre)[^>]*>)((?:<span>)?benchctl[ <](?:[^<]|</?span>|/span>)*)(</(?:code|pre)>)`)

// completeCommands names the archive in each command of some HTML. Most commands come from packages that do
// not know the archive, or from the archive itself, which may have moved since.
func completeCommands(markup, archive string) string {
	return printedCommand.ReplaceAllStringFunc(markup, func(element string) string {
		parts := printedCommand.FindStringSubmatch(element)
		line := html.UnescapeString(strings.NewReplacer("<span>", "", "</span>", "").Replace(parts[2]))
		line = html.EscapeString(nextcommand.InArchive(line, archive))
		if strings.HasPrefix(parts[2], "<span>") {
			line = "<span>" + strings.ReplaceAll(line, " ", "</span> <span>") + "</span>"
		}
		return parts[1] + line + parts[3]
	})
}

func currentZone() string { return format.Zone(time.Now()) }

// timeOf formats a time in the server's time zone, which selections use too. Scripts add the reader's time.
func timeOf(at time.Time) template.HTML { return timeAs(time.DateTime, at) }

func timeAs(layout string, at time.Time) template.HTML {
	shown := format.LocalTime(at).Format(layout)
	return template.HTML(fmt.Sprintf(`<time datetime="%s">%s</time>`, at.UTC().Format(time.RFC3339), shown))
}

// static serves the style sheets, scripts, fonts and icon.
func (s *Server) static(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("file")
	switch name {
	case "style.css":
		own, _ := static.ReadFile("static/pages.css") // embedded files cannot fail to read
		filters, _ := static.ReadFile("static/filters.css")
		charts, _ := static.ReadFile("static/uplot/uPlot.min.css")
		w.Header().Set("Content-Type", "text/css; charset=utf-8")
		_, _ = io.WriteString(w, page.Style+string(charts)+string(own)+string(filters)) // fails only if the client has disconnected
	case "charts.js":
		w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
		_, _ = io.WriteString(w, page.Script)
	case "sans.ttf", "sans-bold.ttf":
		w.Header().Set("Content-Type", "font/ttf")
		w.Header().Set("Cache-Control", "max-age=86400")
		_ = chart.WriteFont(w, name == "sans-bold.ttf")
	case "uPlot.esm.js":
		http.ServeFileFS(w, r, static, "static/uplot/"+name)
	default:
		http.ServeFileFS(w, r, static, "static/"+name)
	}
}
