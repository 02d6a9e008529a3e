package plot

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// boxplot shows the spread of each series' repeats in the workload's primary metrics. If
// the only primary metric is throughput per thread, it also shows p99 latency.
func boxplot(l *conclusion.Workload, o Options) (chart.Figure, error) {
	f := figure("", "each dot is one run, and the number is their median", l)
	setups := setupRowsOf(l)
	f.Series = setups.stores
	figures := slices.DeleteFunc(slices.Clone(l.Answers.Figures), func(of workload.Figure) bool { return groupOf(of) == metric.Arrivals })
	switch {
	case slices.Equal(figures, []workload.Figure{workload.FigurePerThread}):
		figures = append(figures, workload.FigureP99)
	case len(figures) > mostPanels && o.Metric == "":
		latencies := slices.DeleteFunc(slices.Clone(figures), func(of workload.Figure) bool { return !of.OfLatency() })
		figures = append(slices.DeleteFunc(figures, workload.Figure.OfLatency), keyLatencies(latencies)...)
	}
	var without missing
	spread := 0.0
	for _, of := range figures {
		for _, part := range partsOf(l, of) {
			boxes := inRows(setups, func(s *comparison.Series) chart.Box {
				box := boxOf(repeats(of, part, s.Rows))
				box.Alert = alertOf(marksOf(s, of, answered(of, part)...))
				return box
			})
			var medians []float64
			for _, box := range slices.Concat(boxes...) {
				if box.N > 0 {
					medians = append(medians, box.Median)
				}
				if of == figures[0] && box.High > box.Low {
					spread = max(spread, max(box.High-box.Median, box.Median-box.Low)/box.Median)
				}
			}
			if medians == nil {
				without.add(l, of, part)
				continue
			}
			panel := chart.Panel{Title: part.Name, YLabel: label(l, of), Set: string(of), Groups: setups.names, Y: scaleOf(definitionOf(l, of).Unit)}
			panel.Results = resultsOf(of, answered(of, part)...)
			panel.Y.Log = spansMagnitudes(medians)
			panel.Marks = []chart.Mark{chart.Boxes{Boxes: boxes}}
			addTargets(&panel, l, of, answered(of, part)...)
			f.Panels = append(f.Panels, panel)
		}
	}
	if spread >= leastSpread && !math.IsInf(spread, 0) && mayStateValues(l) {
		f.Title = format.Capitalize(finding.StateSpread(quantityOf(l, figures[0]), spread))
	}
	f.Missing = without.lines()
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
