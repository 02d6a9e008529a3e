package review

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// mostOverTime is the number of tables of experiments that get a slide.
const mostOverTime = 4

// OverTime returns the sections that say what changed between experiments, with their slides. `c` is the
// comparison that gave the answer.
func (d *Drawing) OverTime(ctx context.Context, from *archive.Archive, c *comparison.Comparison, answer overtime.Answer) ([]report.Section, error) {
	sections, err := d.drawOverTime(ctx, from, c, answer)
	return sections, d.finish(err)
}

func (d *Drawing) drawOverTime(ctx context.Context, from *archive.Archive, c *comparison.Comparison, answer overtime.Answer) ([]report.Section, error) {
	sections := report.OverTimeSections(answer)
	ofSuite := overtime.IsOfSuite(answer)
	drawn := 0
	for i, t := range overtime.TablesOf(answer) {
		if drawn == mostOverTime || t.OfSizings() || t.Reference == "" && !ofSuite && !t.Marked() {
			continue
		}
		figure, err := d.figureOverTime(ctx, from, c, t, ofSuite)
		if err == nil {
			err = d.addSlide(&sections[i], figure, nameOverTime(drawn))
		}
		if errors.Is(err, kinds.ErrHistory) || errors.Is(err, chart.ErrEmpty) || errors.Is(err, chart.ErrSmall) {
			continue
		}
		if err != nil {
			return nil, err
		}
		drawn++
	}
	for n := drawn; d.WithSlides && n < mostOverTime; n++ {
		d.omit("slides/" + nameOverTime(n))
	}
	return sections, nil
}

func nameOverTime(n int) string { return "over-time" + phrase.If(n > 0, "-"+strconv.Itoa(n+1)) }

// figureOverTime builds the slide of a table. It reads the table's runs again, unless `c` has exactly these.
func (d *Drawing) figureOverTime(ctx context.Context, from *archive.Archive, c *comparison.Comparison, t *overtime.Table, ofSuite bool) (chart.Figure, error) {
	var ids []int64
	var experiments []string
	for _, row := range t.Rows {
		ids = append(ids, row.Runs...)
		experiments = append(experiments, strconv.FormatInt(row.Experiment, 10))
	}
	slices.Sort(ids)
	kind, _ := kinds.Find("history")
	selected := d.Selection
	if ofSuite || c.Compared != len(ids) {
		e, err := selectExperiments(phrase.If(!ofSuite, selected), experiments)
		if err == nil {
			c, err = comparison.Again(ctx, from, ids, e, kinds.NeedsOf(kind))
		}
		if err != nil {
			return chart.Figure{}, err
		}
		selected = e.String()
	}
	for _, l := range c.Workloads {
		err := kind.Read(ctx, from, l)
		if err != nil {
			return chart.Figure{}, err
		}
	}
	h := &comparison.History{OverTime: overtime.NewAnswer([]*overtime.Table{t})}
	figure, err := kinds.History(c, h, kinds.Options{By: "store", Brief: d.WithSlides})
	figure = d.stampSlide(figure)
	figure.Provenance.Selection = selected
	return figure, err
}

// selectExperiments narrows a selection to some experiments. One that cannot be narrowed stays as it is.
func selectExperiments(selected string, experiments []string) (*selection.Expression, error) {
	term := "experiment:" + strings.Join(slices.Compact(experiments), ",")
	e, err := selection.Parse(phrase.If(selected != "", "("+selected+") ") + term)
	if err != nil { // `last:N` cannot be in parentheses
		return selection.Parse(selected)
	}
	return e, nil
}

// addChart makes a slide the chart of a section.
func (d *Drawing) addChart(to *report.Section, figure chart.Figure, name string) error {
	shown, err := d.drawWhole(figure, chart.SlidePreset)
	if err != nil {
		return err
	}
	shown.Kind = figure.Provenance.Kind
	shown.File = name + ".svg"
	if d.LinkSlide != nil {
		shown.Links = d.LinkSlide(figure.Provenance)
	}
	to.Figure = &shown
	return nil
}

// addSlide adds a slide to a section, and to the files of the slides if the page has any.
func (d *Drawing) addSlide(to *report.Section, figure chart.Figure, name string) error {
	if !d.WithSlides {
		return d.addChart(to, figure, name)
	}
	var err error
	to.Conclusion.Slides, err = d.publish(figure, "what changed", "slides/"+name)
	return err
}
