package deck

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// maxOverTime is the number of tables of experiments that get a slide.
const maxOverTime = 4

// drawOverTime returns the sections that say what changed between experiments, with their slides.
func (d *Drawing) drawOverTime(ctx context.Context, from *archive.Archive, c *concluded.Comparison) ([]page.Section, error) {
	sections := page.OverTimeSections(c.OverTime, c.OverTimeHistory)
	drawn := 0
	for i, t := range c.OverTime.ByFirstChange() {
		if drawn == maxOverTime || t.OfSizings() {
			continue
		}
		worthDrawing := t.Reference != "" || c.OverTimeOfSuite || t.Changed()
		if !worthDrawing {
			continue
		}
		figure, err := d.figureOverTime(ctx, from, c, t)
		if err == nil && !d.onlyDeck && !figure.Placeholder {
			err = d.addChart(&sections[i], figure, nameOverTime(drawn))
		}
		if err == nil && figure.Empty() {
			continue
		}
		if errors.Is(err, plot.ErrHistory) || errors.Is(err, chart.ErrEmpty) || errors.Is(err, chart.ErrSmall) {
			continue
		}
		if err != nil {
			return nil, err
		}
		// The experiments that a user lists have their own slides, but a suite's earlier executions do not, nor do the
		// earlier days of one import.
		inDeck := (c.OverTimeOfSuite || len(listedExperiments(c)) <= 1) && (c.Review == nil || compose.EndsInReview(t, c.Review))
		d.changes = append(d.changes, &deckSlide{name: nameOverTime(drawn), figure: figure, onRequest: !inDeck || figure.Placeholder})
		drawn++
	}
	return sections, nil
}

func nameOverTime(n int) string { return "over-time" + format.If(n > 0, "-"+strconv.Itoa(n+1)) }

// figureOverTime builds the slide of a table from c's history. It reads the runs of the table's series again only
// if they are not exactly one workload of `c`, as with the earlier executions of a suite.
func (d *Drawing) figureOverTime(ctx context.Context, from *archive.Archive, c *concluded.Comparison, t *history.ResultTable) (figure chart.Figure, err error) {
	ids, experiments := runsOf(t.List)
	if len(ids) == 0 {
		return figure, chart.ErrEmpty
	}
	name := t.List.Lines[0].Series.Workload
	own := withWorkload(c, name)
	selected := d.Selection
	if len(own.Workloads) < len(c.Workloads) {
		selected = narrow(selected, "workload:"+name)
	}
	runs := 0
	for _, w := range own.Workloads {
		runs += len(w.Selected().Runs)
	}
	kind, _ := plot.Find("history")
	if runs != len(ids) {
		if runs < len(ids) { // the selection excludes some of the table's runs
			selected = ""
		}
		selected = narrow(selected, "experiment:"+strings.Join(experiments, ","))
		e, err := selection.Parse(selected)
		if err == nil {
			own, err = concluded.OfRead(reader.Runs(ctx, from, ids, e, plot.NeedsOf(kind)))
		}
		if err != nil {
			return figure, err
		}
	}
	for _, w := range own.Workloads {
		err = kind.Read(ctx, from, w)
		if err != nil {
			return figure, err
		}
	}
	figure, err = plot.History(own, c.OverTimeHistory, plot.Options{By: "store", Brief: true})
	figure = d.stampSlide(figure)
	figure.Provenance.Selection = selected
	return figure, err
}

// runsOf returns the runs and the experiments of a list's series.
func runsOf(list *history.List) (ids []int64, experiments []string) {
	seen := map[int64]bool{}
	for i, l := range list.Lines {
		if i > 0 && l.Series == list.Lines[i-1].Series {
			continue
		}
		for _, p := range l.Series.Points {
			for _, r := range p.Runs {
				ids = append(ids, r.ID)
				if !seen[r.Experiment] {
					experiments = append(experiments, strconv.FormatInt(r.Experiment, 10))
				}
				seen[r.Experiment] = true
			}
		}
	}
	slices.Sort(ids)
	return ids, experiments
}

// withWorkload narrows a comparison to the versions of one workload.
func withWorkload(c *concluded.Comparison, name string) *concluded.Comparison {
	return c.With(moreslices.Filter(c.Workloads, func(w *concluded.Workload) bool { return w.Name == name }))
}

// narrow adds a term to a selection. One that cannot be narrowed stays as it is.
func narrow(selected, term string) string {
	e, err := selection.Parse(format.If(selected != "", "("+selected+") ") + term)
	if err != nil { // `last:N` cannot be in parentheses
		return selected
	}
	return e.String()
}

// addChart makes a slide the chart of a section.
func (d *Drawing) addChart(to *page.Section, figure chart.Figure, name string) error {
	shown, err := d.drawWhole(figure, chart.SlidePreset)
	if err != nil {
		return err
	}
	shown.Kind = figure.Provenance.Kind
	shown.File = name + ".svg"
	to.Figure = &shown
	return nil
}
