package web

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// files returns the download links for a chart.
func files(kind string, at url.Values) []page.Link {
	return []page.Link{{Name: "SVG", Address: address("/files/"+kind+".svg", at)}, {Name: "PNG", Address: address("/files/"+kind+".png", at)}}
}

// file serves a download: a chart, a report or exported data.
func (s *Server) file(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("file")
	switch name {
	case "rows.csv":
		return s.rows(w, r)
	case "report.html", "comparison.json", "runs.csv":
	default:
		return s.picture(w, r, name)
	}
	expression, err := s.selected(r)
	if err != nil {
		return err
	}
	ids, err := s.find(r.Context(), expression)
	if err != nil {
		return err
	}
	if name == "runs.csv" {
		if ids == nil { // all runs are selected
			if err := s.Archive.Values(r.Context(), nil, func(run int64, _ []string) { ids = append(ids, run) }); err != nil {
				return err
			}
		}
		if len(ids) == 0 {
			return explainNoRuns(&reader.NoRuns{})
		}
		return sendWhole(w, name, func(file io.Writer) error {
			_, err := exchange.Write(r.Context(), s.Archive, ids, exchange.Summaries, exchange.CSV, exchange.Include{}, file, nil)
			return err
		})
	}
	c, err := s.read(r, expression, ids)
	if err != nil {
		return err
	}
	if name == "comparison.json" {
		attach(w, name, "application/json")
		return jsondoc.Write(w, jsondoc.NewResults(c.Comparison))
	}
	page, err := s.review(r.Context(), c)
	if err != nil {
		return err
	}
	attach(w, c.fileName(name), "text/html; charset=utf-8")
	return page.WriteHTML(w)
}

// allPictures is the value of the parameter `picture` for a file with all parts of a chart, as `plot` writes it.
const allPictures = "all"

var contentTypes = map[chart.Format]string{chart.SVG: "image/svg+xml", chart.PNG: "image/png", chart.PDF: "application/pdf"}

// picture serves a chart, or its values as CSV.
func (s *Server) picture(w http.ResponseWriter, r *http.Request, name string) error {
	kind, extension, _ := strings.Cut(name, ".")
	_, err := kindOf(kind)
	if err != nil {
		return err
	}
	as, err := chart.ParseFormat(name)
	if err != nil && extension != "csv" {
		return &badRequest{err.Error()}
	}
	expression, err := s.selected(r)
	if err != nil {
		return err
	}
	err = s.drawFile(r, chartRequest{kind: kind, options: options(r), expression: expression}, func(f chart.Figure) error {
		f.Provenance.Program = s.Program
		f.Provenance.Selection = expression.String()
		if extension != "csv" {
			return writePicture(w, f, name, as, cmp.Or(r.FormValue("picture"), "1"))
		}
		err := f.Pictures()[0].Render(io.Discard, chart.SVG, chart.Slide)
		if errors.Is(err, chart.ErrEmpty) { // the values must be those of the runs that the picture shows
			return err
		}
		attach(w, name, "text/csv; charset=utf-8")
		return plotting.WriteCSV(w, f)
	})
	if errors.Is(err, chart.ErrEmpty) || plotting.IsInapplicable(err) {
		return &badRequest{err.Error()}
	}
	return err
}

// writePicture sends one part of a chart, or all.
func writePicture(w http.ResponseWriter, figure chart.Figure, name string, as chart.Format, part string) error {
	if part == allPictures {
		attach(w, name, contentTypes[as])
		err := figure.Render(w, as, chart.Slide)
		if !errors.Is(err, chart.ErrSmall) {
			return err
		}
		part = "1" // send only the first part, which says how many there are
	}
	pictures := figure.Pictures()
	number, err := strconv.Atoi(part)
	if err != nil || number < 1 || number > len(pictures) {
		return badRequestf("Invalid picture %.20q: want a number from 1 to %d.", part, len(pictures))
	}
	figure = pictures[number-1]
	attach(w, figure.FileName(name), contentTypes[as])
	return figure.Render(w, as, chart.Slide)
}

// drawFile builds the figure of a file, and passes it to `write`.
func (s *Server) drawFile(r *http.Request, asked chartRequest, write func(chart.Figure) error) error {
	run, err := strconv.ParseInt(r.FormValue("run"), 10, 64)
	if err != nil { // the request names no single run
		asked.ids, err = s.find(r.Context(), asked.expression)
		if err == nil {
			_, err = s.draw(r.Context(), asked, write)
		}
		return err
	}
	figure, err := s.figureOfRun(r.Context(), asked, run)
	if err != nil {
		return err
	}
	return write(figure)
}

// figureOfRun builds the chart of a single run in any state.
func (s *Server) figureOfRun(ctx context.Context, asked chartRequest, run int64) (chart.Figure, error) {
	chosen, needs, err := chartOf(asked.kind, asked.options)
	if err != nil {
		return chart.Figure{}, err
	}
	if !slices.Contains(plot.Names(), chosen.Name) {
		return chart.Figure{}, badRequestf("The table %s cannot show a single run.", chosen.Name)
	}
	c, err := concluded.OfRead(reader.SingleRun(ctx, s.Archive, run, needs))
	if err == nil {
		err = results.JudgeGates(ctx, s.Archive, c)
	}
	if err != nil {
		return chart.Figure{}, explainNoRuns(err)
	}
	w, err := plotting.OnlyWorkload(c)
	if err != nil {
		return chart.Figure{}, &badRequest{err.Error()}
	}
	return plotting.FigureOf(ctx, s.Archive, chosen.Kind, w, chosen.Options)
}

// largestDownload bounds the temporary file of a download.
const largestDownload = 1 << 30

// boundedFile fails instead of growing beyond [largestDownload].
type boundedFile struct {
	file *os.File
	size int64
}

func (f *boundedFile) Write(b []byte) (int, error) {
	f.size += int64(len(b))
	if f.size > largestDownload {
		return 0, badRequestf("The file is larger than %s: write it with the page's command.", format.Size(largestDownload))
	}
	return f.file.Write(b)
}

// sendWhole finishes a CSV file before it sends the first byte, so that a failure gets an error page and a slow
// transfer does not block other requests. Content-Length reveals a broken transfer, even behind a proxy.
func sendWhole(w http.ResponseWriter, name string, write func(io.Writer) error) error {
	file, err := os.CreateTemp("", "benchctl-download-")
	if err != nil {
		return err
	}
	defer file.Close()
	bounded := &boundedFile{file: file}
	err = errors.Join(os.Remove(file.Name()), write(bounded))
	if err != nil {
		return err
	}
	if out, is := w.(*trackingWriter); is {
		out.release()
	}
	attach(w, name, "text/csv; charset=utf-8")
	w.Header().Set("Content-Length", strconv.FormatInt(bounded.size, 10))
	_, err = io.Copy(w, io.NewSectionReader(file, 0, bounded.size))
	return err
}

// attach sets the headers that make the browser download the response.
func attach(w http.ResponseWriter, name, kind string) {
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
}
