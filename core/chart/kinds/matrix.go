package kinds

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
)

// isMatrix reports whether a workload is a matrix in which the thread count varies, and whose
// primary metric can be summarized over the selected operations.
func isMatrix(l *comparison.Workload) bool {
	if !selection.Differs(l.Runs, "threads") {
		return false
	}
	if _, only := underLowest(l); only != "" {
		return true
	}
	m := l.Summarize().Matrix
	return m != nil && slices.ContainsFunc(m.Cells, func(c comparison.MatrixCell) bool { return c.Estimate.N > 0 })
}

// threadsMatrix plots the primary metric, or the listed metrics, against the thread count.
func threadsMatrix(l *comparison.Workload, list string) (chart.Figure, error) {
	if list == "" {
		primary := workload.Figure(l.Primary().Name)
		f := matrix(l, "threads", "nodes", primary)
		stateHeadline(&f, l, primary)
		if hardwareOf(l) != nil { // the chart shows one condition
			stateFinding(&f, l, "store")
		}
		addFindings(&f, l)
		return f, nil
	}
	return matrixOfMetrics(l, "threads", "nodes", list)
}

// matrixOfMetrics is like [matrix], for the metrics of a comma-separated list.
func matrixOfMetrics(l *comparison.Workload, x, panels, list string) (chart.Figure, error) {
	if l.Grouped() {
		return chart.Figure{}, errors.New("cannot summarize a metric over client groups: plot a sweep instead")
	}
	figures, err := requestedMetrics(l, list)
	if err != nil {
		return chart.Figure{}, err
	}
	if len(figures) == 0 {
		figures = []workload.Figure{workload.Figure(l.Primary().Name)}
	}
	return matrix(l, x, panels, figures...), nil
}

// matrix plots metrics against the key x. Each metric has a panel for each value of the key `panels`,
// or several if the operations disagree. Each store has a line.
func matrix(l *comparison.Workload, x, panels string, figures ...workload.Figure) chart.Figure {
	series, only := underLowest(l)
	f := figure(topic(l, figures[0]), "", l)
	over := linesOver(l, x)
	over.keys = slices.DeleteFunc(over.keys, func(key string) bool { return key == panels })
	if isMatrix(l) && onePerCell(series) { // the store determines the other keys
		over.keys = []string{"store"}
	}
	over.series = selection.GroupBy(l.Runs, over.keys...)
	f.Series, f.XLabel = over.legend(), keyLabel(l, x)
	axis := axisOf(over.values, "")
	if axis != nil && x == "nodes" {
		axis.Log = false
	}
	var failed []string
	for _, s := range l.Series {
		if !anySucceeded(s) {
			failed = append(failed, s.Name)
		}
	}
	if len(failed) > 0 {
		f.Missing = []string{noSuccess + strings.Join(failed, "; ")}
	}
	source := newSetupValues(l)
	for _, of := range figures {
		var row []chart.Panel
		lacking := false
		for _, count := range selection.ValuesOf(l.Runs, panels) {
			some := *l
			some.Series = slices.DeleteFunc(slices.Clone(series), func(s *comparison.Series) bool { return valueOf(l, s, panels) != count })
			flags := each(over, &some, func(s *comparison.Series) bool {
				return slices.ContainsFunc(l.Answering(), func(p comparison.Part) bool { return isSaturated(s, p) })
			})
			addRingNote(&f, flags)
			for _, panel := range source.split(some.Series, of) {
				lacking = lacking || slices.ContainsFunc(some.Series, func(s *comparison.Series) bool { return panel.of(s).N == 0 && anySucceeded(s) })
				values := each(over, &some, panel.of)
				if !anyOf(values) {
					continue
				}
				row = append(row, chart.Panel{
					Title: joinWords(selection.Name([]string{panels}, []string{count}), panel.operation), YLabel: label(l, of), Set: string(of),
					X: axis, Groups: over.values, Y: scaleOf(definitionOf(l, of).Unit), Marks: []chart.Mark{chart.Lines{Estimates: values, Flags: flags, Bands: true}},
				})
				panel.addTargets(&row[len(row)-1], l, of)
			}
		}
		if lacking {
			f.Missing = append(f.Missing, missingFromMatrix(of, len(row)))
		}
		flattened := flattens(row)
		for i := range row { // equal costs of replication then have equal slopes at every load
			row[i].Y.Log = row[i].Y.Log || x == "nodes" || flattened
		}
		chart.Match(row)
		f.Panels = append(f.Panels, row...)
		f.Columns = max(f.Columns, columnsFor(len(row)))
	}
	f.Subtitle = joinWords(source.describe(figures), only)
	observe(&f, l, within(only, trendOf(l, over, figures...)), within(only, rangeOf(l, figures...)))
	return f
}

// onePerCell reports whether store, nodes and threads identify each series.
func onePerCell(series []*comparison.Series) bool {
	var runs []*comparison.Run
	for _, s := range series {
		runs = append(runs, s.Rows[0].Run)
	}
	return len(selection.GroupBy(runs, "store", "nodes", "threads")) == len(series)
}

// columnsFor returns the number of columns for the panels of one metric, or 0 for any number.
func columnsFor(panels int) int {
	switch panels {
	case 1:
		return 0
	case 4:
		return 2
	}
	return min(panels, 3)
}

// flattens reports whether a shared linear axis would leave most of some panel empty.
func flattens(panels []chart.Panel) bool {
	const mostFactor = 3
	var peaks extremes
	for _, p := range panels {
		var values extremes
		for _, e := range slices.Concat(valuesIn(p)...) {
			if e.N > 0 {
				values.add(e.Value, "")
			}
		}
		if values.found {
			peaks.add(values.high, "")
		}
	}
	return peaks.low > 0 && peaks.high > mostFactor*peaks.low
}

// missingFromMatrix explains why a metric lacks some points, or all if none is drawn.
func missingFromMatrix(of workload.Figure, drawn int) string {
	why := ": some runs have no value for an operation"
	if of.OfLatency() {
		why = ": too few samples in some runs"
	}
	if drawn > 0 {
		return "missing points of " + shortLabel(of) + why
	}
	return shortLabel(of) + why
}

// hasBands reports whether a figure was built by [matrix].
func hasBands(f chart.Figure) bool {
	if len(f.Panels) == 0 || len(f.Panels[0].Marks) == 0 {
		return false
	}
	lines, ok := f.Panels[0].Marks[0].(chart.Lines)
	return ok && lines.Bands
}
