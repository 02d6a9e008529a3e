package pages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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
	"github.com/benchctl/benchctl/core/workload"
)

// options reads the chart options from a request.
func options(r *http.Request) kinds.Options {
	return kinds.Options{
		Over:      r.FormValue("over"),
		By:        r.FormValue("by"),
		Versus:    r.FormValue("vs"),
		Margin:    r.FormValue("margin"),
		Metric:    r.FormValue("metric"),
		Published: r.FormValue("published") != "",
		Floor:     r.FormValue("floor") != "",
		Brief:     r.FormValue("brief") != "",
	}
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
	kind, ok := kinds.Find(name)
	if !ok {
		return kind, &notFound{fmt.Sprintf("Unknown chart %q. Available charts: %s.", name, strings.Join(kinds.Names(), ", "))}
	}
	return kind, nil
}

// labels are the form labels of the chart options.
var labels = map[string]string{"over": "over", "by": "by", "vs": "against", "margin": "margin", "metric": "metric", "published": "show published results", "floor": "show fsync time", "brief": "only the main setup"}

// metricField returns a drop-down list of all metrics. It adds the requested value if that
// is not a single metric name.
func metricField(chosen string) field {
	f := field{Name: "metric", Label: labels["metric"], Value: chosen, Values: append([]string{""}, comparison.MetricNames()...)}
	if !slices.Contains(f.Values, chosen) {
		f.Values = append(f.Values, chosen)
	}
	return f
}

// needsOf returns what must be read for a chart, or an error if a metric is unknown.
func needsOf(kind kinds.Kind, o kinds.Options) (comparison.Needs, error) {
	needs := kinds.NeedsOf(kind)
	needs.Costs = needs.Costs || o.Brief
	needs.Metrics = kind.MetricsToRead(o.Metric)
	return needs, checkMetrics(needs.Metrics)
}

func checkMetrics(list string) error {
	if _, err := comparison.ParseMetrics(list); err != nil {
		return badRequestf("%s.", err)
	}
	return nil
}

// chart shows one kind of chart for each selected workload.
func (s *Server) chart(w http.ResponseWriter, r *http.Request) error {
	kind, err := kindOf(r.PathValue("kind"))
	if err != nil {
		return err
	}
	expression, err := s.selected(r)
	if err != nil {
		return err
	}
	ids, err := s.find(r.Context(), expression)
	if err != nil {
		return err
	}
	text, made := expression.String(), options(r)
	needs, err := needsOf(kind, made)
	if err != nil {
		return err
	}
	form := selectionForm{Action: "/charts/" + kind.Name, Select: text, Button: "Draw", Command: s.Commands.Plot(kind.Name, text, made)}
	for _, name := range kind.Flags {
		if name == "server-metric" {
			continue // the run page has tables of server metrics instead
		}
		f := field{Name: name, Label: labels[name], Value: r.FormValue(name)}
		if name == "published" || name == "floor" || name == "brief" {
			f.Values = []string{"", "yes"}
		}
		if name == "metric" {
			f = metricField(f.Value)
			if perThread := string(workload.FigurePerThread); kind.Name == "threads" && f.Value != perThread {
				f.Values = append(f.Values, perThread)
			}
		}
		form.Fields = append(form.Fields, f)
	}
	help := strings.ReplaceAll(kind.Help, "\n", " ")
	if err := s.begin(w, frame{Title: "Chart: " + kind.Name, Lead: strings.ToUpper(help[:1]) + help[1:] + ".", Here: "Compare"}); err != nil {
		return err
	}
	if err := execute(w, "choosing", form); err != nil {
		return err
	}
	if err := flushWithProgress(w, "Drawing…"); err != nil {
		return err
	}
	c, err := comparison.Again(r.Context(), s.Archive, ids, expression, needs)
	if err == nil {
		err = results.JudgeGates(r.Context(), s.Archive, c)
	}
	if err != nil {
		return explainNoRuns(err)
	}
	sized := slices.ContainsFunc(c.Workloads, func(l *comparison.Workload) bool { return len(l.Sizings()) > 0 })
	if err := execute(w, "choices", []choice{otherKinds(kind.Name, text, sized)}); err != nil {
		return err
	}
	if len(c.Workloads) == 0 {
		return &notFound{"There is nothing to draw: " + c.Nothing() + "."}
	}
	d := &review.Drawing{From: s.Archive, Program: s.Program, Selection: text, Inline: true}
	const few = 6 // number of workloads
	for _, l := range c.Workloads[:min(len(c.Workloads), few)] {
		selected := compared{Comparison: c, selected: text}.ofWorkload(l)
		figure, err := s.figureOf(r.Context(), kind, made, l)
		sections, err := sectionsOf(d, figure, err, l, kind.Name, made, selected)
		if err != nil {
			return err
		}
		if len(c.Workloads) > 1 && len(sections) == 1 {
			sections[0].Title = l.Ref()
		} else if len(c.Workloads) > 1 {
			sections[0].Title = l.Ref() + ": " + sections[0].Title
		}
		if err := execute(w, "sections", sections); err != nil {
			return err
		}
	}
	if more := len(c.Workloads) - few; more > 0 {
		if err := execute(w, "nothing", fmt.Sprintf("%d more workloads are selected: add workload:NAME to see one of them.", more)); err != nil {
			return err
		}
	}
	return s.end(w)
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

// figureOf builds a workload's chart. If the runs do not suit the kind, the error is a *mistake.
func (s *Server) figureOf(ctx context.Context, kind kinds.Kind, o kinds.Options, l *comparison.Workload) (chart.Figure, error) {
	if err := kind.Fits(l); err != nil {
		return chart.Figure{}, &badRequest{err.Error()}
	}
	if err := kind.Read(ctx, s.Archive, l); err != nil {
		return chart.Figure{}, err
	}
	figure, err := kind.Make(l, o)
	if err != nil {
		return figure, &badRequest{err.Error()}
	}
	return figure, nil
}

// mostPictures is the number of a chart's pictures that one page shows.
const mostPictures = 12

// sectionsOf builds a section for each picture of a chart. The last one has the warnings. `err` is
// the error from building the figure; a *badRequest becomes the text of a section.
func sectionsOf(d *review.Drawing, figure chart.Figure, err error, l *comparison.Workload, kind string, o kinds.Options, selected string) ([]report.Section, error) {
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

// picture serves a chart file for the selected runs, or for a single run in any state.
func (s *Server) picture(w http.ResponseWriter, r *http.Request, name string) error {
	kindName, _, _ := strings.Cut(name, ".")
	kind, err := kindOf(kindName)
	if err != nil {
		return err
	}
	format, err := chart.ParseFormat(name)
	if err != nil {
		return &badRequest{err.Error()}
	}
	expression, err := s.selected(r)
	if err != nil {
		return err
	}
	figure, err := s.fileFigure(r, kind, expression)
	if err != nil {
		return err
	}
	figure.Provenance.Program, figure.Provenance.Selection = s.Program, expression.String()
	pictures := figure.Pictures()
	number, err := strconv.Atoi(cmp.Or(r.FormValue("picture"), "1"))
	if err != nil || number < 1 || number > len(pictures) {
		return badRequestf("Invalid picture %.20q: want a number from 1 to %d.", r.FormValue("picture"), len(pictures))
	}
	figure = pictures[number-1]
	attach(w, figure.FileName(name), map[chart.Format]string{chart.SVG: "image/svg+xml", chart.PNG: "image/png", chart.PDF: "application/pdf"}[format])
	err = figure.Render(w, format, chart.Slide)
	if errors.Is(err, chart.ErrEmpty) || errors.Is(err, chart.ErrSmall) {
		return &badRequest{err.Error()}
	}
	return err
}

// fileFigure builds the figure for a chart file.
func (s *Server) fileFigure(r *http.Request, kind kinds.Kind, expression *selection.Expression) (chart.Figure, error) {
	run, none := strconv.ParseInt(r.FormValue("run"), 10, 64)
	if kind.Name == "history" && none != nil {
		return s.historyFile(r, expression)
	}
	needs, err := needsOf(kind, options(r))
	if err != nil {
		return chart.Figure{}, err
	}
	var c *comparison.Comparison
	if none == nil {
		c, err = comparison.Alone(r.Context(), s.Archive, run, needs)
	} else {
		c, err = comparison.Select(r.Context(), s.Archive, expression, needs)
	}
	if err == nil {
		err = results.JudgeGates(r.Context(), s.Archive, c)
	}
	if err != nil {
		return chart.Figure{}, explainNoRuns(err)
	}
	if len(c.Workloads) != 1 {
		return chart.Figure{}, badRequestf("A chart file shows one workload, but %d are selected: add workload:NAME.", len(c.Workloads))
	}
	return s.figureOf(r.Context(), kind, options(r), c.Workloads[0])
}

// attach sets the headers that make the browser download the response.
func attach(w http.ResponseWriter, name, kind string) {
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
}
