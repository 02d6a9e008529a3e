package kinds

import (
	"errors"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// ErrOneNumber marks errors for runs that all have the same value on the chart's x axis.
var ErrOneNumber = errors.New("one number")

// replication plots throughput and latency against the number of nodes, with a column for
// each operation and a line for each setup. A matrix, or a requested metric, has a column for each
// thread count instead.
func replication(l *comparison.Workload, o Options) (chart.Figure, error) {
	if !selection.Differs(l.Runs, "nodes") {
		return chart.Figure{}, hint.With(hint.RunNodeCounts, errkind.Errorf(ErrOneNumber, "all selected runs have %s, but this chart needs several cluster sizes", format.Count(l.Runs[0].Nodes, "node")))
	}
	if o.Metric != "" {
		return matrixOfMetrics(l, "nodes", "threads", o.Metric)
	}
	if isMatrix(l) || omitsSetups(l) {
		f := matrix(l, "nodes", "threads", workload.FigureThroughput, workload.FigureP99)
		if primary := workload.Figure(l.Primary().Name); primary == workload.FigureThroughput || primary == workload.FigureP99 {
			stateFinding(&f, l, "nodes")
		}
		return f, nil
	}
	f := figure("throughput and latency by cluster size", "total throughput, and latency "+measuredFrom(l, l.Executed()), l)
	over := linesOver(l, "nodes")
	f.Series, f.XLabel = over.legend(), keyLabel(l, "nodes")
	axis := axisOf(over.values, "")
	axis.Log = false // node counts are small, and their ratios do not matter
	parts := l.Executed()
	f.Columns = min(len(parts), mostPanels)
	figures := []workload.Figure{workload.FigureThroughput, workload.FigureP99}
	if len(parts) <= 2 {
		figures = []workload.Figure{workload.FigureThroughput, workload.FigureP50, workload.FigureP99}
	}
	if len(parts) == 1 {
		f.Columns = len(figures)
	}
	var without missing
	for _, of := range figures {
		row := make([]chart.Panel, 0, len(parts))
		empty := 0
		for _, part := range parts {
			values := each(over, l, func(s *comparison.Series) (e stats.Estimate) {
				if of.OfLatency() {
					return answer(s, of, part)
				}
				if o := s.Operation(part); o != nil {
					e = o.Throughput
				}
				return e
			})
			flags := each(over, l, func(s *comparison.Series) bool { return isSaturated(s, part) })
			if !anyOf(values) {
				without.add(l, of, part)
				empty++
			} else {
				without.addSparse(l, of, part)
				addRingNote(&f, flags)
			}
			panel := chart.Panel{YLabel: part.Name + ", " + label(l, of), Set: string(of), X: axis, Marks: []chart.Mark{chart.Lines{Estimates: values, Flags: flags}}}
			if of.OfLatency() {
				panel.Y = chart.Scale{Unit: chart.Time, Log: true}
			}
			addTargets(&panel, l, of, part)
			row = append(row, panel)
		}
		if empty == len(parts) {
			continue
		}
		chart.Match(row)
		f.Panels = append(f.Panels, row...)
	}
	f.Missing = without.lines()
	observe(&f, l, trendOf(l, over, figures...), rangeOf(l, figures...))
	return f, nil
}
