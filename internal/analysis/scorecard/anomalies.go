package scorecard

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// scoredAnomalies returns the anomalies of the registry, and the one detail that gets its own row.
func scoredAnomalies() (names []workload.Figure) {
	for _, m := range metric.Anomalies() {
		names = append(names, workload.Figure(m.Name))
	}
	return append(names, metric.Staleness)
}

// addAnomalies adds the rows of a workload's anomalies, if they are among its primary metrics.
// Leases that were lost always get a row.
func (b *scoring) addAnomalies(l *scoredLoad) {
	for _, name := range scoredAnomalies() {
		m, group := comparison.MetricOf(name), scorePerformance
		if metric.Of(name).Group == metric.Leases {
			group = scoreFaults
		}
		lost := name == metric.LostLeases && slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Warned(warning.LeasesLost.Code).Code != "" })
		if !lost && !l.Answers.Has(name) {
			continue
		}
		for _, part := range m.Parts(l.Workload) {
			condition := l.phaseName(part)
			if faults := slices.DeleteFunc(slices.Clone(l.Faults), func(f comparison.Part) bool { return f.Phase != part.Phase }); len(faults) == 1 {
				condition = faults[0].Op
			}
			b.addResult(group, scoreTitle(m.Label()), l, m, part, condition)
		}
	}
}

// ownReadMode returns the read mode of a workload that measures the freshness of a single mode, or
// "". Such a mode is a condition of the workload's rows, and does not describe a column.
func ownReadMode(l *comparison.Workload) string {
	if !l.AboutFreshness() || selection.Varies(l.SelectedRuns, difference.ReadModeKey) {
		return ""
	}
	return l.Runs[0].Value(difference.ReadModeKey)
}

// worstRun returns the text that follows the median of an anomaly if that median is zero, but the
// value of some run is not.
func worstRun(m comparison.Metric, median float64, rows []*comparison.Row) string {
	if !metric.Of(m.Name).Anomaly || median > 0 {
		return ""
	}
	worst := finding.AnomalyCase{Values: m.Values(rows)}.Worst()
	return format.If(worst > 0, " (worst run: "+m.Unit.Format(worst)+")")
}

// underFault reports whether a result is an anomaly in a phase with faults, where failed operations
// and lost connections are expected.
func underFault(s *comparison.Series, m comparison.Metric, part comparison.Part) bool {
	return metric.Of(m.Name).Anomaly && s.Rows[0].HasFaultsIn(part.Phase)
}
