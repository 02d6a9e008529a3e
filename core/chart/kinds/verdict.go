package kinds

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// ErrBy marks errors for keys that runs cannot be compared by.
var ErrBy = errors.New("compared by")

// verdict draws the comparison tables' differences in the primary metric as a forest plot.
// [Options.Metric] adds a panel for each further metric. By default, a matrix shows its findings
// instead of its many cells.
func verdict(l *comparison.Workload, o Options) (chart.Figure, error) {
	keys := strings.Split(o.By, ",")
	if o.By == "" {
		keys = []string{l.Contrast()}
	}
	if keys[0] == "" {
		return chart.Figure{}, errkind.Errorf(ErrBy, "the selected runs differ only in when they ran: there is nothing to compare them by")
	}
	for _, name := range keys {
		if key, known := selection.Lookup(name); !known || key.Of == selection.Operations {
			return chart.Figure{}, hint.With(hint.ChangeBy, errkind.Errorf(ErrBy, "cannot compare: %s", selection.NoKeyOfRuns(name)))
		}
	}
	criteria, err := comparison.WithMargin(o.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	by := keys
	if o.By == "" && o.Versus == "" {
		by = nil // the same baseline as in a report
	}
	all, err := criteria.Split(&comparison.Comparison{Workloads: []*comparison.Workload{l}}, by, o.Versus)
	if err != nil {
		return chart.Figure{}, err
	}
	if o.By == "" && o.Versus == "" && o.Metric == "" {
		if s := all[0].Summarize(); hasMatrixFindings(s) && len(storeRows(s))+len(scalingRows(s)) > 0 {
			return findingsForest(l, s), nil
		}
	}
	return forestOf(l, all[0], keys, o)
}

// forestOf draws judged differences.
func forestOf(l *comparison.Workload, d *comparison.Differences, keys []string, o Options) (chart.Figure, error) {
	requested, err := comparison.ParseMetrics(o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	groups := shownCells(d, requested)
	if len(groups) == 0 {
		return chart.Figure{}, errkind.Errorf(ErrBy, "no two groups have a measurement in common: the runs also differ in %s; compare by that as well, or narrow the selection", strings.Join(d.Keys, ", "))
	}
	noun := nounOf(groups[0][0].Table.Name)
	title := cmp.Or(forestTitle(l, d.Summarize()), fmt.Sprintf("%s relative to %s", capital(noun), storename.Label(d.Label(0))))
	f := figure(title, fmt.Sprintf("compared with %s, from %s in all", storename.Label(d.Label(0)), format.Count(l.Compared, "run")), l)
	for i, side := range d.Sides[1:] {
		store := l.Runs[0].Store
		if values, at := strings.Split(side.Name, ","), slices.Index(keys, "store"); at >= 0 && len(values) == len(keys) {
			store = values[at]
		}
		f.Series = append(f.Series, chart.Series{Words: []string{d.Label(i + 1)}, Store: store})
	}
	undrawn := 0
	for _, cells := range groups {
		drawn := slices.DeleteFunc(slices.Clone(cells), func(c comparison.Compared) bool { return !drawable(c) })
		if undrawn += len(cells) - len(drawn); len(drawn) > 0 {
			f.Panels, f.Tables = append(f.Panels, forestPanels(d, drawn)...), append(f.Tables, forestTable(d, drawn))
		}
	}
	if slices.ContainsFunc(f.Panels, func(p chart.Panel) bool { return p.Alone }) {
		f.Columns = 1
	}
	f.Notes = intervalCaption(d, slices.Concat(groups...))
	gaps := slices.DeleteFunc(slices.Clone(d.Gaps), func(g comparison.Gap) bool { return g.Metric != d.Primary && !slices.Contains(requested, g.Metric) })
	if len(gaps) > 0 {
		g := gaps[0]
		f.Missing = append(f.Missing, fmt.Sprintf("%s not compared, such as %s of %s: %s", format.Count(len(gaps), "result"), g.Metric, g.Name, g.Reason))
	}
	if undrawn > 0 {
		f.Missing = append(f.Missing, format.Count(undrawn, "difference")+" from or to zero: no ratio to show")
	}
	addCaveats(&f, l, claimOf(f, d.Summarize()), sideCaveats(d, append(requested, groups[0][0].Table.Name)...))
	return f, nil
}

// sideCaveats returns the caveats of a comparison of sides that concern a chart of the given metrics.
func sideCaveats(d *comparison.Differences, metrics ...string) []comparison.Caveat {
	showsUsage := slices.ContainsFunc(metrics, func(name string) bool { return metric.Of(name).Group == metric.Resources })
	return slices.DeleteFunc(slices.Clone(d.Caveats), func(c comparison.Caveat) bool {
		return c.Code == warning.UsageUnknown.Code && !showsUsage
	})
}

// shownCells returns the differences to draw, grouped by metric: first the primary metric,
// then the requested metrics. If the primary metric has no differences, the first metric
// with differences replaces it. If none of these can be drawn, the first metric that can be
// drawn is added.
func shownCells(d *comparison.Differences, requested []string) (groups [][]comparison.Compared) {
	all := d.Compared()
	if len(all) == 0 {
		return nil
	}
	of := func(name string) []comparison.Compared {
		return slices.DeleteFunc(slices.Clone(all), func(c comparison.Compared) bool { return c.Table.Name != name })
	}
	first := slices.DeleteFunc(slices.Clone(all), func(c comparison.Compared) bool { return !c.Primary })
	if len(first) == 0 {
		first = of(all[0].Table.Name)
	}
	for _, c := range first { // client groups can differ in their primary metric
		if last := len(groups) - 1; last >= 0 && groups[last][0].Table == c.Table {
			groups[last] = append(groups[last], c)
		} else {
			groups = append(groups, []comparison.Compared{c})
		}
	}
	for _, name := range requested {
		shown := slices.ContainsFunc(first, func(c comparison.Compared) bool { return c.Table.Name == name })
		if cells := of(name); !shown && len(cells) > 0 {
			groups = append(groups, cells)
		}
	}
	if i := slices.IndexFunc(all, drawable); i >= 0 && !slices.ContainsFunc(slices.Concat(groups...), drawable) {
		groups = append(groups, of(all[i].Table.Name))
	}
	return groups
}

// verdictName returns the more specific of a cell's verdict and its outcome.
func verdictName(c comparison.Cell) string {
	if c.Verdict == comparison.Same {
		return string(c.Outcome)
	}
	return string(c.Verdict)
}

// noIntervals starts the note of a forest plot that has only points.
const noIntervals = "no confidence intervals: "

// intervalCaption explains the shaded band, and gives the confidence levels of the intervals.
func intervalCaption(d *comparison.Differences, cells []comparison.Compared) []string {
	var levels []string
	for _, c := range cells {
		if level := format.Confidence(c.Confidence); cmp.Or(c.Absolute, c.Difference).Known() && !slices.Contains(levels, level) {
			levels = append(levels, level)
		}
	}
	if len(levels) == 0 {
		if slices.ContainsFunc(cells, func(c comparison.Compared) bool { return c.AtCeiling }) {
			return []string{noIntervals + "a rate search ended at its ceiling"}
		}
		if slices.ContainsFunc(cells, func(c comparison.Compared) bool { return c.Outcome != comparison.NotTested }) {
			return []string{noIntervals + "there are too few repeats"}
		}
		return []string{noIntervals + "the request rate is fixed, so throughput is not tested"}
	}
	return []string{fmt.Sprintf("shaded: equivalent, within ±%s %%; confidence level, corrected for the number of tests: %s", format.Exact(100*d.Margin), strings.Join(levels, ", "))}
}

// mostForestRows is the number of rows that are legible on a slide.
const mostForestRows = 18

// forestPanels draws the differences in one metric. If there are too many for one picture, it
// divides them among panels with a common axis, and keeps the rows of a side together if they fit.
func forestPanels(d *comparison.Differences, cells []comparison.Compared) []chart.Panel {
	whole := forestPanel(d, cells)
	if len(cells) <= mostForestRows {
		return []chart.Panel{whole}
	}
	var groups [][]comparison.Compared
	for side := 1; side < len(d.Sides); side++ {
		own := slices.DeleteFunc(slices.Clone(cells), func(c comparison.Compared) bool { return c.Side != side })
		if last := len(groups) - 1; last >= 0 && len(groups[last])+len(own) <= mostForestRows {
			groups[last] = slices.Concat(groups[last], own)
		} else {
			groups = slices.AppendSeq(groups, slices.Chunk(own, mostForestRows))
		}
	}
	panels := make([]chart.Panel, len(groups))
	for i, group := range groups {
		panels[i] = forestPanel(d, group)
		panels[i].X, panels[i].Alone = whole.X, true
	}
	return panels
}
