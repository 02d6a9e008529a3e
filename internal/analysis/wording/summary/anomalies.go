package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file puts lost leases and stale reads into summaries. Both can be rare, so sentences use
// every run, where a median would hide those that had any.

// MayHaveAnomalies reports whether the runs' per-phase values must be read for a summary, which
// states anomalies even if nobody asked for the metrics.
func MayHaveAnomalies(runs []record.Run) bool {
	for _, m := range metric.Anomalies() {
		warned := func(r record.Run) bool {
			return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return w.Code == m.Warning })
		}
		if m.Warning == "" || slices.ContainsFunc(runs, warned) {
			return true
		}
	}
	return false
}

// anomalyCase is one phase of one series, on one side.
type anomalyCase struct {
	name  string // empty if the workload has a single series and side
	phase string
	rows  []*comparison.Row
}

// knownValues returns the values of a per-phase metric in the runs that have one.
func knownValues(name string, rows []*comparison.Row) (values []float64) {
	m, _ := comparison.FindMetric(name)
	m.Each(rows, func(_ int, value float64) { values = append(values, value) })
	return values
}

// anomalyCases groups the workload's rows by series, phase and side.
func (s *Summary) anomalyCases(w *comparison.Workload) (cases []anomalyCase) {
	d, shortName := s.Differences, shortNames(w)
	bySide := d != nil && d.Index != nil && s.splitsSeries()
	for _, series := range w.Series {
		nameOf := func(r *comparison.Row) string {
			who := w.Names.Series(shortName(series))
			if bySide {
				if at, sided := d.Index.Places[r.ComparedRun]; sided {
					return format.JoinNames(d.Label(int(at.Side)), who)
				}
			}
			return who
		}
		for _, phase := range w.Phases {
			for _, rows := range selection.Partition(series.InPhase(phase), nameOf) {
				cases = append(cases, anomalyCase{name: nameOf(rows[0]), phase: phase, rows: rows})
			}
		}
	}
	return cases
}

// anomalyValues returns the values of an anomaly in the rows of one phase.
func anomalyValues(m metric.Metric, rows []*comparison.Row) finding.AnomalyCase {
	c := finding.AnomalyCase{Values: knownValues(m.Name, rows)}
	c.Incomplete = len(c.Values) < len(comparison.RunsOf(rows))
	if m.Extent != "" {
		c.Extents = knownValues(m.Extent, rows)
	}
	return c
}

// getsAndWrites reports whether a phase has both kinds of operation, without which no read can be stale.
func getsAndWrites(rows []*comparison.Row) bool {
	var gets, writes bool
	for _, r := range rows {
		op, err := sample.ParseOp(r.Op)
		gets = gets || op == sample.OpGet
		writes = writes || err != nil || op.Writes()
	}
	return gets && writes
}

// anomaly returns the finding about a metric whose worst run counts.
func (s *Summary) anomaly(w *comparison.Workload, m metric.Metric) finding.Anomaly {
	a, compared := finding.Anomaly{Metric: m}, comparison.MetricFromRegistry(m)
	if m.Recorded && !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.PhaseValues != nil }) {
		return a
	}
	measured := map[string]bool{} // by phase
	compared.Each(w.Rows, func(row int, _ float64) { measured[w.Rows[row].Phase] = true })
	if len(measured) == 0 {
		return a
	}
	for _, of := range s.anomalyCases(w) {
		c := anomalyValues(m, of.rows)
		if m.Group == metric.Stale && len(c.Values) == 0 && !getsAndWrites(of.rows) {
			continue
		}
		c.Name, c.Phase = of.name, format.If(len(w.Phases) > 1, of.phase)
		c.Incomplete = c.Incomplete && (measured[of.phase] || difference.ExpectedIn(compared, of.rows))
		a.Cases = append(a.Cases, c)
	}
	slices.SortStableFunc(a.Cases, func(a, b finding.AnomalyCase) int { return cmp.Compare(b.Worst(), a.Worst()) })
	return a
}

// addAnomalies replaces the claim if the workload is about an anomaly. Any other anomaly that
// occurred becomes a concern.
func (s *Summary) addAnomalies(w *comparison.Workload, found *finding.Findings) {
	var claimed string
	if found.Metric.Aggregation == metric.Worst {
		found.Opening = []finding.Quote{s.anomaly(w, found.Metric)}
		found.Cases = nil
		found.Omitted = nil
		found.NotRanked = ""
		claimed = found.Metric.Name
		s.RepeatsNeeded = 0
	}
	for _, m := range metric.Anomalies() {
		if m.Name == claimed {
			continue
		}
		if a := s.anomaly(w, m); a.Occurred() {
			found.Concerns.Anomalies = append(found.Concerns.Anomalies, a)
		} else if claimed == "" && m.Group == metric.Stale && w.Answers.Has(workload.MetricName(m.Name)) {
			found.Absent = append(found.Absent, a)
		}
	}
}
