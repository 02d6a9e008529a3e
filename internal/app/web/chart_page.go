package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// overTimeKind is the history chart on the page Charts. The path of the kind "history" has the list of changes.
const overTimeKind = "over-time"

// mainTabs lists the kinds that have a tab. The others are in a menu.
var mainTabs = []string{"target", "headroom", "failover", "answers", "outage", "threads", "replication", "latency", overTimeKind}

// withOwnMetrics lists the kinds that are named after their metrics, so that their tabs drop the chosen one.
var withOwnMetrics = []string{"cost", "latency", "throughput", "tradeoff"}

// chartPage is the data of the template "chart".
type chartPage struct {
	Filters    *filters
	Tabs, More []chosenLink
	Replaced   string // why this is not the chart that the user had before changing the filters
	Nothing    string // why there is no chart
	Figures    []page.Chart
	Downloads  []page.Link
	Command    string
	Notes      []string
	Caveats    []string
	Values     []tables.Named
	Links      []page.Link
}

// chart shows the filters and one chart. If the path has no kind, it chooses an experiment and a tab.
func (s *Server) chart(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("kind")
	_, _, err := chartOf(cmp.Or(name, "answers"), options(r))
	if err != nil {
		return err
	}
	entries, err := s.experimentEntries(r.Context())
	if err != nil {
		return err
	}
	title := frame{Title: "Charts", Here: "Charts"}
	if len(entries) == 0 {
		return s.page(w, title, part{"nothing", noRuns})
	}
	if name == "" && !r.Form.Has("experiment") && !r.Form.Has("select") {
		r.Form.Set("experiment", firstExperiment(entries))
	}
	if name == "" && r.FormValue("tab") == overTimeKind {
		name = overTimeKind
	}
	p := &chartPage{}
	p.Filters, err = s.readFilters(r, entries, name == overTimeKind, "workload", "store", "nodes", "threads")
	if err != nil {
		return err
	}
	err = p.explain(p.Filters.show(s.fillChartPage(r, p, name, entries)))
	if err != nil {
		return err
	}
	title.Status = p.Filters.status
	title.OwnHeading = true
	return s.page(w, title, part{"chart", p})
}

// explain puts the reason why there is no chart in its place. It returns any other error.
func (p *chartPage) explain(err error) error {
	if errors.As(err, new(*notFound)) || plotting.IsInapplicable(err) {
		p.Nothing = errorText(err)
		return nil
	}
	return err
}

// firstExperiment returns the newest comparison of stores that has a result, or else the newest experiment with one.
func firstExperiment(entries []*experimentEntry) (id string) {
	for _, e := range entries {
		if e.hasResult && e.suite == nextcommand.ComparisonSuite {
			return e.id
		}
		if e.hasResult && id == "" {
			id = e.id
		}
	}
	return id
}

// fillChartPage adds the tabs, the lists and the chart. The forms are complete even if no run is selected.
func (s *Server) fillChartPage(r *http.Request, p *chartPage, name string, entries []*experimentEntry) error {
	expression, ids, err := s.filtered(r, p.Filters)
	var offer plotting.Offer
	if err == nil {
		offer, err = s.offer(r.Context(), expression, ids, entries, p.Filters.Experiment)
	}
	o := options(r)
	if name == "" {
		name, o = p.keepIfOffered(offer, r.FormValue("tab"), o)
	}
	o = optionsFor(name, o)
	p.addTabs(name, o.Metric, offer)
	p.addFields(name, o, offer)
	if err == nil {
		_, err = parseMargin(o.Margin)
	}
	if err != nil {
		return err
	}
	return s.addChart(r.Context(), p, chartRequest{name, o, expression, ids})
}

// offer returns the kinds and metrics that apply to the selected runs of an experiment, or of all.
func (s *Server) offer(
	ctx context.Context, e *selection.Expression, ids []int64, entries []*experimentEntry, experiment string,
) (plotting.Offer, error) {
	runs := plotting.Runs{From: s.Archive, Expression: e, IDs: ids}
	i := slices.IndexFunc(entries, func(e *experimentEntry) bool { return e.id == experiment })
	if i >= 0 {
		selected := func(id int64) bool { return ids == nil || slices.Contains(ids, id) }
		runs.IDs = moreslices.Filter(entries[i].runs, selected)
		if len(runs.IDs) == 0 {
			return plotting.Offer{}, nil
		}
	}
	offer, err := runs.Offer(ctx)
	if offer.Dated || len(offer.Kinds) > 0 && len(entries) > 1 {
		offer.Kinds = append(offer.Kinds, overTimeKind)
	}
	return offer, explainNoRuns(err)
}

// keepIfOffered returns the tab and the options that the user had, but replaces those for which the runs have no values.
func (p *chartPage) keepIfOffered(offer plotting.Offer, tab string, o plot.Options) (string, plot.Options) {
	candidates := slices.Concat([]string{tab}, mainTabs, offer.Kinds)
	i := slices.IndexFunc(candidates, func(name string) bool { return slices.Contains(offer.Kinds, name) })
	_, isKind := plotting.FindKind(tab)
	switch {
	case isKind && (i < 0 || !slices.Contains(plot.Names(), tab)): // an offer says nothing about slides
		return tab, o
	case i < 0:
		return "answers", o
	case i > 0 && isKind:
		p.Replaced = fmt.Sprintf("The chart %s does not apply to the selected runs. ", tabLabel(tab))
	}
	if slices.Contains(comparison.MetricNames(), o.Metric) && !slices.Contains(offer.Metrics, o.Metric) {
		p.Replaced += fmt.Sprintf("The selected runs have no %s.", o.Metric)
		o.Metric = ""
	}
	return candidates[i], o
}

// addTabs links to the kinds that apply, with the same filters and, where it makes sense, the same metric.
func (p *chartPage) addTabs(here, metric string, offer plotting.Offer) {
	others := slices.DeleteFunc(plotting.KindNames(), func(name string) bool { return slices.Contains(mainTabs, name) })
	for _, name := range slices.Concat(mainTabs, others) {
		if name != here && !slices.Contains(offer.Kinds, name) {
			continue
		}
		state := p.Filters.state()
		if takesMetric(name, metric) && (name == here || !slices.Contains(withOwnMetrics, name)) {
			state.Set("metric", metric)
		}
		tab := chosenLink{page.Link{Name: tabLabel(name), Address: address("/charts/"+name, state)}, name == here}
		if tab.Here || slices.Contains(mainTabs, name) {
			p.Tabs = append(p.Tabs, tab)
		} else {
			p.More = append(p.More, tab)
		}
	}
}

func tabLabel(kind string) string {
	switch kind {
	case "answers":
		return "Stores"
	case "cdf":
		return "CDF"
	}
	return format.Capitalize(strings.ReplaceAll(kind, "-", " "))
}

func takesMetric(kind, metric string) bool {
	chosen, _, err := chartOf(kind, plot.Options{Metric: metric})
	return err == nil && chosen.Options.Metric != ""
}

// addFields adds the options of a kind to the form.
func (p *chartPage) addFields(name string, o plot.Options, offer plotting.Offer) {
	f := p.Filters
	f.Home = "/charts"
	f.Kept.Set("tab", name)
	f.Action = "/charts"
	f.Tab = name
	given := query("", o)
	maps.Copy(f.Kept, given)
	for _, flag := range flagsOf(name) {
		switch {
		case flag == "metric":
			usual := "default"
			if offer.Primary == "throughput" && name == "threads" {
				usual = offer.Primary
			}
			isAlternative := func(metric string) bool { return metric != usual && takesMetric(name, metric) }
			f.Lists = append(f.Lists, dropDown(flag, usual, o.Metric, moreslices.Filter(offer.Metrics, isAlternative)))
		case flag == "over" && (name == "sweep" || name == "tradeoff"):
			var axes []string
			for _, group := range f.Groups {
				if group.Key != "store" && group.Key != "workload" {
					axes = append(axes, group.Key)
				}
			}
			f.Lists = append(f.Lists, dropDown(flag, "default", o.Over, axes))
		case flag == "published", flag == "floor", flag == "brief":
			f.Fields = append(f.Fields, field{Name: flag, Label: labels[flag], Value: given.Get(flag), IsBox: true})
		case labels[flag] != "":
			f.Fields = append(f.Fields, field{Name: flag, Label: labels[flag], Value: given.Get(flag)})
		}
	}
}

// dropDown returns a list that begins with the default, and has the chosen value even if that is not offered.
func dropDown(name, usual, chosen string, values []string) filter {
	if chosen != "" && !slices.Contains(values, chosen) {
		values = append(values, chosen)
	}
	list := filter{Key: name, Label: format.Capitalize(name), Boxes: []option{{Label: usual}}}
	for _, value := range values {
		list.Boxes = append(list.Boxes, option{value, value, value == chosen})
	}
	return list
}

// addChart draws the chart, and adds its downloads and its command.
func (s *Server) addChart(ctx context.Context, p *chartPage, asked chartRequest) error {
	text := asked.expression.String()
	var drawn chart.Figure
	notes, err := s.draw(ctx, asked, func(figure chart.Figure) error {
		drawn = figure
		return s.addPictures(p, figure, asked)
	})
	switch {
	case errors.Is(err, plot.ErrBy) && asked.options.By != "" && asked.kind != "history":
		return inField("by", &badRequest{err.Error()})
	case errors.Is(err, difference.ErrSides) && asked.options.Versus != "":
		return inField("vs", &badRequest{err.Error()})
	case err != nil:
		return err
	}
	if notes.Choice != "" {
		p.Notes = append(p.Notes, "benchctl "+notes.Choice+".")
	}
	p.Caveats = slices.Concat(notes.Warnings, drawn.Caveats, drawn.Missing)
	at := query(text, asked.options)
	if len(p.Figures) > 1 {
		at.Set("picture", allPictures)
	}
	for _, extension := range []string{"png", "svg", "pdf", "csv"} {
		file := address("/files/"+asked.kind+"."+extension, at)
		p.Downloads = append(p.Downloads, page.Link{Name: strings.ToUpper(extension), Address: file})
	}
	p.Command = s.Commands.Plot(asked.kind, text, asked.options)
	p.Links = []page.Link{
		{Name: "The selected runs", Address: to("/runs", text)},
		{Name: "Compare these runs", Address: to("/compare", text)},
		{Name: "List their changes", Address: to(historyPath, text)},
	}
	return nil
}

// maxPictures is the number of a chart's pictures that one page shows.
const maxPictures = 12

// addPictures renders the parts of a chart. If there are several, each has its own downloads.
func (s *Server) addPictures(p *chartPage, figure chart.Figure, asked chartRequest) error {
	d := &deck.Drawing{From: s.Archive, Program: s.Program, Selection: asked.expression.String(), Inline: true}
	pictures := figure.Pictures()
	for _, picture := range pictures[:min(len(pictures), maxPictures)] {
		shown, err := d.Draw(picture)
		if err != nil {
			return err
		}
		if len(pictures) > 1 {
			asked.options.Picture = picture.Provenance.Picture
			shown.Links = files(asked.kind, query(d.Selection, asked.options))
		}
		p.Values = append(p.Values, shown.Values...)
		shown.Values = nil
		p.Figures = append(p.Figures, shown)
	}
	if len(pictures) > maxPictures {
		p.Notes = append(p.Notes, fmt.Sprintf("The SVG file has all %d parts of this chart.", len(pictures)))
	}
	return nil
}
