package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// resourceUsage shows the servers' resource usage by setup and phase: CPU time and bytes written per
// successful operation, and total peak memory. With node limits, it shows the busiest node against them instead.
func resourceUsage(w *concluded.Workload, o Options) (chart.Figure, error) {
	requested, err := requestedMetrics(w, o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	f := figure("", "", w)
	metrics := moreslices.Filter(w.Metrics(), func(m comparison.RunMetric) bool {
		return metric.Of(m.Name).Group == metric.Resources && (requested == nil || slices.Contains(requested, workload.MetricName(m.Name)))
	})
	setups, unmeasured := setupRowsOf(w).divide(func(s *comparison.Series) bool {
		return slices.ContainsFunc(metrics, func(m comparison.RunMetric) bool {
			return slices.ContainsFunc(m.Parts(w.Workload), func(p comparison.Part) bool { return m.Estimate(s.InPhase(p.Phase)).N > 0 })
		})
	})
	if unmeasured.names != nil && setups.names != nil {
		f.Missing = []string{"not measured in " + format.Count(len(unmeasured.names), "other setup")}
		f.Caption = append(f.Caption, "not measured: "+strings.Join(unmeasured.names, "; "))
	}
	f.Series = setups.stores
	draw := func(m comparison.RunMetric, heading string, annotate func(*chart.Panel, partRows)) {
		rows := partRows{setups, m.Parts(w.Workload)}
		panel, known := usageBars(rows, m, heading)
		if !known {
			f.Missing = append(f.Missing, heading+": unknown in all runs")
			return
		}
		annotate(&panel, rows)
		f.Panels = append(f.Panels, panel)
		if m.Name == metric.Memory && w.ReservedMemory() != "" {
			appendMark(&f, "a JVM's heap ("+w.ReservedMemory()+") largely decides its memory usage")
		}
	}
	if requested == nil && slices.ContainsFunc(w.Runs, sizing.HasNodeLimit) {
		f.Title = "How much of its limits does the busiest node use?"
		for _, resource := range sizing.NodeResources {
			draw(resource.Metric(), resource.Name, func(p *chart.Panel, rows partRows) {
				addLimits(p, resource, inPartRows(rows, func(s *comparison.Series, _ comparison.Part) float64 { return resource.Limit(s.Rows[0].ComparedRun) }))
			})
		}
	} else {
		for _, m := range metrics {
			draw(m, format.If(metric.Of(m.Name).Peak, "peak ")+m.Label(), func(p *chart.Panel, rows partRows) {
				rows.addTargets(p, w, workload.MetricName(m.Name))
			})
		}
		f.Subtitle = joinSentences(format.If(!slices.Contains(requested, metric.NodeCPU), "totals of all nodes"), f.Subtitle)
	}
	explainMarks(&f, w)
	if len(f.Panels) == 0 && requested == nil {
		f.Missing = []string{"no servers were monitored: they ran remotely or in the same process as the load, " +
			"or no phase covered a whole second of the run; " +
			"measure for at least 2 s, or draw the metric node-cpu, which short runs may have"}
	}
	return f, nil
}

// usageBars returns a panel with a metric of each phase, or false if no run has a value.
func usageBars(rows partRows, m comparison.RunMetric, heading string) (chart.Panel, bool) {
	var bars chart.Bars
	marks := inPartRows(rows, func(s *comparison.Series, p comparison.Part) comparison.Marks { return s.Marks(m, p) })
	for i, own := range inPartRows(rows, func(s *comparison.Series, p comparison.Part) stats.Estimate { return m.Estimate(s.InPhase(p.Phase)) }) {
		for row, value := range own {
			addBar(&bars, i, value, "", marks[i][row])
		}
	}
	panel := rows.panel(format.Capitalize(heading), m.Unit)
	if metric.Of(m.Name).Peak && panel.Y.Unit == chart.Bytes {
		panel.Y.RangeUnit = 1 << 20
	}
	panel.Marks = []chart.Mark{bars}
	return panel, anyEstimate(bars.Estimates)
}

// addLimits draws the limits of a resource, which are given by series and then by place.
func addLimits(p *chart.Panel, resource sizing.NodeResource, limits [][]float64) {
	for _, limit := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(limits...)))) {
		line := chart.Target{At: limit, Label: "limit " + resource.FormatLimit(limit), Short: "limit"}
		for place := range p.Groups {
			if slices.ContainsFunc(limits, func(own []float64) bool { return own[place] == limit }) {
				line.Places = append(line.Places, place)
			}
		}
		if limit > 0 {
			p.Marks = append(p.Marks, line)
		}
	}
}
