package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// boxplot shows the spread of each series' repeats in the workload's primary metrics. If
// the only primary metric is throughput per thread, it also shows p99 latency.
func boxplot(l *comparison.Workload, o Options) (chart.Figure, error) {
	f := figure("variation between repeated runs", "each point is one run", l)
	f.Series = legend(l)
	figures := slices.DeleteFunc(slices.Clone(l.Answers.Figures), func(of workload.Figure) bool { return groupOf(of) == metric.Arrivals })
	switch {
	case slices.Equal(figures, []workload.Figure{workload.FigurePerThread}):
		figures = append(figures, workload.FigureP99)
	case len(figures) > mostPanels && o.Metric == "":
		latencies := slices.DeleteFunc(slices.Clone(figures), func(of workload.Figure) bool { return !of.OfLatency() })
		figures = append(slices.DeleteFunc(figures, workload.Figure.OfLatency), keyLatencies(latencies)...)
	}
	var without missing
	for _, of := range figures {
		panel := chart.Panel{YLabel: label(l, of), Y: scaleOf(definitionOf(l, of).Unit)}
		boxes := make([][]chart.Box, len(l.Series))
		medians := make(chart.Estimates, len(l.Series))
		for _, part := range partsOf(l, of) {
			panel.Groups = append(panel.Groups, part.Name)
			some := false
			for i, s := range l.Series {
				box := boxOf(repeats(of, part, s.Rows))
				boxes[i] = append(boxes[i], box)
				medians[i] = append(medians[i], stats.Estimate{Value: box.Median, N: box.N})
				some = some || box.N > 0
			}
			if !some {
				without.add(l, of, part)
			}
		}
		if anyOf(medians) {
			panel.Y.Log = panel.Y.Log || spansMagnitudes(medians)
			panel.Marks = []chart.Mark{chart.Boxes{Boxes: boxes}}
			addTargets(&panel, l, of, answered(of, partsOf(l, of)...)...)
			f.Panels = append(f.Panels, panel)
		}
	}
	f.Missing = without.lines()
	observe(&f, l, spreadOf(l, figures))
	return f, nil
}

// boxOf returns a box with whiskers at the minimum and maximum, because there are too few
// repeats to identify outliers.
func boxOf(values []float64) chart.Box {
	if len(values) == 0 {
		return chart.Box{}
	}
	first, median, third := stats.Quartiles(values)
	return chart.Box{Low: slices.Min(values), Q1: first, Median: median, Q3: third, High: slices.Max(values), Beside: values, N: len(values)}
}
