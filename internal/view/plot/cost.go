package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// resourceUsage shows the servers' resource usage by setup and phase: CPU time and bytes written per
// successful operation, and total peak memory.
func resourceUsage(l *conclusion.Workload, o Options) (chart.Figure, error) {
	requested, err := requestedMetrics(l, o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	if slices.ContainsFunc(requested, func(of workload.Figure) bool { return groupOf(of) != metric.Resources }) {
		return barsOfMetrics(l, o)
	}
	f := figure("", "", l)
	metrics := slices.DeleteFunc(slices.Clone(l.Metrics()), func(m comparison.Metric) bool {
		return metric.Of(m.Name).Group != metric.Resources || requested != nil && !slices.Contains(requested, workload.Figure(m.Name))
	})
	setups, unmeasured := setupRowsOf(l).filter(func(s *comparison.Series) bool {
		return slices.ContainsFunc(metrics, func(m comparison.Metric) bool {
			return slices.ContainsFunc(m.Parts(l.Workload), func(p comparison.Part) bool { return m.Estimate(inPhase(s, p.Phase)).N > 0 })
		})
	})
	if unmeasured != nil && setups.names != nil {
		f.Missing = []string{"not measured in " + format.Count(len(unmeasured), "other setup")}
		f.Caption = append(f.Caption, "not measured: "+strings.Join(unmeasured, "; "))
	}
	f.Series = setups.stores
	for _, m := range metrics {
		of := metric.Of(m.Name)
		rows := partRows{setups, m.Parts(l.Workload)}
		var bars chart.Bars
		troubles := inPartRows(rows, func(s *comparison.Series, p comparison.Part) trouble {
			return troubleOf(s, comparison.Part{Phase: p.Phase})
		})
		for i, own := range inPartRows(rows, func(s *comparison.Series, p comparison.Part) stats.Estimate { return m.Estimate(inPhase(s, p.Phase)) }) {
			for row, value := range own {
				addBar(&bars, i, value, "", troubles[i][row])
			}
		}
		if !anyOf(bars.Estimates) {
			f.Missing = append(f.Missing, of.Label+": unknown in all runs")
			continue
		}
		panel := rows.panel(format.Capitalize(format.If(of.Peak, "peak ")+of.Label), scaleOf(of.Unit).Unit)
		if of.Peak && panel.Y.Unit == chart.Bytes {
			panel.Y.RangeUnit = 1 << 20
		}
		panel.Marks = []chart.Mark{bars}
		rows.addTargets(&panel, l, workload.Figure(m.Name))
		f.Panels = append(f.Panels, panel)
		if m.Name == metric.Memory && l.ReservedMemory() != "" {
			f.Subtitle = "a JVM's heap (" + l.ReservedMemory() + ") largely decides its memory usage"
		}
	}
	if !slices.Contains(requested, metric.NodeCPU) {
		f.Subtitle = joinSentences("totals of all nodes", f.Subtitle)
	}
	explainMarks(&f, l)
	if len(f.Panels) == 0 && requested == nil {
		f.Missing = []string{"no servers were monitored: they ran remotely or in the same process as the load, " +
			"or no phase covered a whole second of the run; " +
			"measure for at least 2 s, or draw the metric node-cpu, which short runs may have"}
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
