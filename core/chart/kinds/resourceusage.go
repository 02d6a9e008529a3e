package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// resourceUsage shows the servers' resource usage by setup and phase: CPU time and bytes written per
// successful operation, and total peak memory.
func resourceUsage(l *comparison.Workload, o Options) (chart.Figure, error) {
	requested, err := requestedMetrics(l, o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	if slices.ContainsFunc(requested, func(of workload.Figure) bool { return groupOf(of) != metric.Resources }) {
		return barsOfMetrics(l, o)
	}
	scope := "totals of all server nodes"
	if slices.Contains(requested, metric.NodeCPU) {
		scope = "resource usage of the server nodes"
	}
	f := figure("resource usage of the servers", scope+", by phase; less is better", l)
	f.Series = legend(l)
	var shown []workload.Figure
	var unmeasured []string // the series that lack a bar
	for _, m := range l.Metrics() {
		if metric.Of(m.Name).Group != metric.Resources || requested != nil && !slices.Contains(requested, workload.Figure(m.Name)) {
			continue
		}
		panel, per := chart.Panel{YLabel: metric.Of(m.Name).Label}, 1.0
		switch {
		case m.Unit == comparison.Nanoseconds:
			panel.Y.Unit = chart.Time
		case m.Unit == comparison.Bytes && metric.Of(m.Name).Peak:
			panel.YLabel, per = nounOf(m.Name)+", MiB", 1<<20
		}
		bars := make(chart.Estimates, len(l.Series))
		for _, part := range m.Parts(l) {
			panel.Groups = append(panel.Groups, part.Name+" phase")
			for i, s := range l.Series {
				e := m.Estimate(inPhase(s, part.Phase))
				e.Value, e.Low, e.High = e.Value/per, e.Low/per, e.High/per
				e.Median /= per
				bars[i] = append(bars[i], e)
			}
		}
		if !anyOf(bars) {
			f.Missing = append(f.Missing, panel.YLabel+": unknown in all runs")
			continue
		}
		for i, s := range l.Series {
			if !slices.Contains(unmeasured, s.Name) && slices.ContainsFunc(bars[i], func(e stats.Estimate) bool { return e.N == 0 }) {
				unmeasured = append(unmeasured, s.Name)
			}
		}
		panel.Y.Log = spansMagnitudes(bars)
		panel.Marks = []chart.Mark{chart.Bars{Estimates: bars}}
		for _, limit := range placedLimits(l, workload.Figure(m.Name), m.Parts(l)) {
			limit.Value /= per
			addTarget(&panel, limit)
		}
		f.Panels, shown = append(f.Panels, panel), append(shown, workload.Figure(m.Name))
	}
	observe(&f, l, rangeOf(l, shown...))
	if slices.Contains(shown, metric.Memory) && !l.Ranks(metric.Memory) {
		f.Notes = append(f.Notes, finding.StateReservedMemory(l.ReservedMemory()))
	}
	if len(unmeasured) > 0 {
		f.Missing = append(f.Missing, "a missing bar means not measured, not zero: "+strings.Join(unmeasured, "; "))
	}
	if len(f.Panels) == 0 && requested == nil {
		f.Missing = []string{"no servers were monitored: they ran remotely or in the same process as the load, or no phase covered a whole second of the run; measure for at least 2 s, or draw the metric node-cpu, which short runs may have"}
	}
	return f, nil
}

// inPhase returns a series' rows for one phase.
func inPhase(s *comparison.Series, phase string) []*comparison.Row {
	var rows []*comparison.Row
	for _, r := range s.Rows {
		if r.Phase == phase {
			rows = append(rows, r)
		}
	}
	return rows
}
