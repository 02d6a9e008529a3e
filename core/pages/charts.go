package pages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/exchange"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/review"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/commands/plotting"
)

// options reads the chart options from a request.
func options(r *http.Request) kinds.Options { return readOptions(r.FormValue) }

func readOptions(value func(name string) string) kinds.Options {
	return kinds.Options{
		Over:      value("over"),
		By:        value("by"),
		Versus:    value("vs"),
		Margin:    value("margin"),
		Metric:    value("metric"),
		Published: value("published") != "",
		Floor:     value("floor") != "",
		Brief:     value("brief") != "",
	}
}

// optionsFor drops the options that a kind does not take, because `plot` would reject them.
func optionsFor(kind string, o kinds.Options) kinds.Options {
	given := query("", o)
	maps.DeleteFunc(given, func(flag string, _ []string) bool { return !slices.Contains(flagsOf(kind), flag) })
	return readOptions(given.Get)
}

func flagsOf(kind string) []string {
	chosen, _ := plotting.FindKind(kind) // an unknown kind has none
	return chosen.Flags
}

// query encodes a selection and chart options as URL parameters.
func query(selected string, o kinds.Options) url.Values {
	values := url.Values{}
	for name, value := range map[string]string{"select": selected, "over": o.Over, "by": o.By, "vs": o.Versus, "margin": o.Margin, "metric": o.Metric} {
		if value != "" {
			values.Set(name, value)
		}
	}
	if o.Change != 0 {
		values.Set("change", strconv.Itoa(o.Change))
	}
	if o.Picture > 1 {
		values.Set("picture", strconv.Itoa(o.Picture))
	}
	for name, is := range map[string]bool{"published": o.Published, "floor": o.Floor, "brief": o.Brief} {
		if is {
			values.Set(name, "yes")
		}
	}
	return values
}

// files returns the download links for a chart.
func files(kind string, at url.Values) []report.Link {
	return []report.Link{{Name: "SVG", Address: address("/files/"+kind+".svg", at)}, {Name: "PNG", Address: address("/files/"+kind+".png", at)}}
}

// kindOf looks up a chart kind by name.
func kindOf(name string) (kinds.Kind, error) {
	chosen, _, err := chartOf(name, kinds.Options{})
	return chosen.Kind, err
}

// chartOf returns the chart with the name of a kind or a slide, and the data that it needs.
func chartOf(name string, o kinds.Options) (chosen kinds.Chosen, needs comparison.Needs, err error) {
	chosen, known := plotting.FindKind(name)
	if !known {
		names := strings.Join(plotting.KindNames(), ", ")
		return chosen, needs, &notFound{fmt.Sprintf("Unknown chart %q. Available charts: %s.", name, names)}
	}
	chosen, needs, err = plotting.WithOptions(chosen, optionsFor(name, o))
	if err != nil {
		return chosen, needs, badRequestf("%s.", err)
	}
	return chosen, needs, nil
}

// chartRequest holds the arguments of `plot`, and the runs that they select.
type chartRequest struct {
	kind       string
	options    kinds.Options
	expression *selection.Expression
	ids        []int64
}

// draw builds a chart as `plot` does, and passes it to `write`.
func (s *Server) draw(ctx context.Context, asked chartRequest, write func(chart.Figure) error) (plotting.Notes, error) {
	chosen, needs, err := chartOf(asked.kind, asked.options)
	if err != nil {
		return plotting.Notes{}, err
	}
	runs := plotting.Runs{From: s.Archive, Expression: asked.expression, IDs: asked.ids, Needs: needs}
	runs.AsInDeck = chosen.Name != asked.kind
	notes, err := runs.Draw(ctx, chosen, func(f chart.Figure) error { return plotting.ExplainEmpty(f, write(f)) })
	return notes, explainNoRuns(err)
}

// labels are the form labels of the chart options.
var labels = map[string]string{
	"over":      "over",
	"by":        "by",
	"vs":        "against",
	"margin":    "margin",
	"metric":    "metric",
	"published": "show published results",
	"floor":     "show fsync time",
	"brief":     "only the main setup",
}

// metricField returns a drop-down list of all metrics. It adds the requested value if that
// is not a single metric name.
func metricField(chosen string) field {
	f := field{Name: "metric", Label: labels["metric"], Value: chosen, Values: append([]string{""}, comparison.MetricNames()...)}
	if !slices.Contains(f.Values, chosen) {
		f.Values = append(f.Values, chosen)
	}
	return f
}

func checkMetrics(list string) error {
	if _, err := comparison.ParseMetrics(list); err != nil {
		return badRequestf("%s.", err)
	}
	return nil
}

// otherKinds returns links to the kinds of chart for the same runs. It omits those of a sizing
// experiment unless `sized` is set.
func otherKinds(here, selected string, sized bool) choice {
	c := choice{Name: "Charts"}
	for _, name := range kinds.Names() {
		if !sized && name != here && slices.ContainsFunc(kinds.OfSizing(), func(k kinds.Chosen) bool { return k.Name == name }) {
			continue
		}
		c.Links = append(c.Links, chosenLink{report.Link{Name: name, Address: to("/charts/"+name, selected)}, name == here})
	}
	return c
}

// mostPictures is the number of a chart's pictures that one page shows.
const mostPictures = 12

// sectionsOf builds a section for each picture of a chart. The last one has the warnings. `err` is
// the error from building the figure; a *badRequest becomes the text of a section.
func sectionsOf(
	d *review.Drawing, figure chart.Figure, err error, l *comparison.Workload, kind string, o kinds.Options, selected string,
) ([]report.Section, error) {
	var wrong *badRequest
	if errors.As(err, &wrong) {
		return []report.Section{{ID: l.FileName(), Title: "Chart", Text: []string{wrong.text}}}, nil
	}
	if err != nil {
		return nil, err
	}
	var sections []report.Section
	pictures := figure.Pictures()
	for i, picture := range pictures[:min(len(pictures), mostPictures)] {
		section := report.Section{ID: l.FileName(), Title: picture.Title}
		if i > 0 {
			section.ID += "-part" + strconv.Itoa(i+1)
		}
		switch shown, err := d.Draw(picture, l); {
		case errors.Is(err, chart.ErrEmpty):
			section.Text = append([]string{"There is nothing to draw."}, figure.Missing...)
		case errors.Is(err, chart.ErrSmall):
			section.Text = []string{err.Error()}
		case err != nil:
			return nil, err
		default:
			o.Picture = picture.Provenance.Picture
			shown.Kind, shown.Links = kind, files(kind, query(selected, o))
			section.Figure = &shown
			section.Title = shown.Title
		}
		sections = append(sections, section)
	}
	last := &sections[len(sections)-1]
	if more := len(pictures) - len(sections); more > 0 {
		last.Text = append(last.Text, "The chart has "+format.Count(more, "further part")+": select fewer runs to see them.")
	}
	if caveats := slices.Concat(figure.Warnings, figure.Caveats); last.Figure != nil && len(caveats) > 0 {
		last.Groups = []report.Group{{Name: "Caveats", Notes: caveats}}
	}
	return sections, nil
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
			return explainNoRuns(&comparison.NoRuns{})
		}
		attach(w, name, "text/csv; charset=utf-8")
		_, err := exchange.Write(r.Context(), s.Archive, ids, exchange.Summaries, exchange.CSV, false, w, nil)
		return err
	}
	if err := checkBy(r.FormValue("by")); err != nil {
		return err
	}
	c, err := s.read(r, expression, ids)
	if err != nil {
		return err
	}
	if name == "comparison.json" {
		attach(w, name, "application/json")
		return report.WriteJSON(w, report.Results{Comparison: c.Comparison, Scorecard: c.Scorecard()})
	}
	page, err := s.review(r.Context(), c, false)
	if err != nil {
		return err
	}
	attach(w, name, "text/html; charset=utf-8")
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
		return writeValues(w, f)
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
		part = "1" // it says how many parts there are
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
	var figure chart.Figure
	run, err := strconv.ParseInt(r.FormValue("run"), 10, 64)
	switch {
	case err == nil:
		figure, err = s.figureOfRun(r.Context(), asked, run)
	case asked.kind == "history":
		figure, err = s.historyFile(r, asked.expression)
	default:
		asked.ids, err = s.find(r.Context(), asked.expression)
		if err == nil {
			_, err = s.draw(r.Context(), asked, write)
		}
		return err
	}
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
	if !slices.Contains(kinds.Names(), chosen.Name) {
		return chart.Figure{}, badRequestf("The table %s cannot show a single run.", chosen.Name)
	}
	c, err := comparison.Alone(ctx, s.Archive, run, needs)
	if err == nil {
		err = results.JudgeGates(ctx, s.Archive, c)
	}
	if err != nil {
		return chart.Figure{}, explainNoRuns(err)
	}
	l, err := plotting.OnlyWorkload(c)
	if err != nil {
		return chart.Figure{}, &badRequest{err.Error()}
	}
	return plotting.FigureOf(ctx, s.Archive, chosen.Kind, l, chosen.Options)
}

// attach sets the headers that make the browser download the response.
func attach(w http.ResponseWriter, name, kind string) {
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
}
