package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file puts lost leases and stale reads into summaries. Both can be rare, so sentences use
// every run, where a median would hide those that had any.

// mayHaveAnomalies reports whether the runs' per-phase values must be read for a summary, which
// states anomalies even if nobody asked for the metrics.
func mayHaveAnomalies(runs []record.Run) bool {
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

// readMode is the key whose value is the requested read consistency.
const readMode = "reads"

// aboutFreshness reports whether stale reads are among the workload's primary metrics.
func (l *Workload) aboutFreshness() bool { return l.Answers.Has(metric.StaleReads) }

// AboutAnomalies reports whether a workload injects faults only to provoke lost leases or stale reads.
func (l *Workload) AboutAnomalies() bool {
	asked := func(m metric.Metric) bool { return l.Answers.Has(workload.Figure(m.Name)) }
	return slices.ContainsFunc(metric.Anomalies(), asked) && !slices.ContainsFunc(l.Answers.Figures, workload.Figure.OfFaults)
}

// anomalyCase is one phase of one series, on one side.
type anomalyCase struct {
	name  string // empty if the workload has a single series and side
	phase string
	rows  []*Row
}

// knownValues returns the values of a per-phase metric in the runs that have one.
func knownValues(name string, rows []*Row) (values []float64) {
	m, _ := FindMetric(name)
	m.each(rows, func(_ int, value float64) { values = append(values, value) })
	return values
}

// anomalyCases groups the workload's rows by series, phase and side.
func (s *Summary) anomalyCases(l *Workload) (cases []anomalyCase) {
	d, shortName := s.Differences, l.shortNames()
	bySide := d != nil && d.index != nil && s.splitsSeries()
	for _, series := range l.Series {
		for _, phase := range l.Phases {
			first := len(cases)
			for _, r := range series.inPhase(phase) {
				who := shortName(series)
				if bySide {
					if at, sided := d.index.places[r.Run]; sided {
						who = joinNames(d.Label(int(at.side)), who)
					}
				}
				i := slices.IndexFunc(cases[first:], func(c anomalyCase) bool { return c.name == who })
				if i < 0 {
					i, cases = len(cases)-first, append(cases, anomalyCase{name: who, phase: phase})
				}
				cases[first+i].rows = append(cases[first+i].rows, r)
			}
		}
	}
	return cases
}

// anomalyValues returns the values of an anomaly in the rows of one phase.
func anomalyValues(m metric.Metric, rows []*Row) finding.AnomalyCase {
	c := finding.AnomalyCase{Values: knownValues(m.Name, rows)}
	c.Incomplete = len(c.Values) < len(runsOf(rows))
	if m.Extent != "" {
		c.Extents = knownValues(m.Extent, rows)
	}
	return c
}

// anomaly returns the finding about a metric whose worst run counts.
func (s *Summary) anomaly(l *Workload, m metric.Metric) finding.Anomaly {
	a, compared := finding.Anomaly{Metric: m}, fromRegistry(m)
	if m.Recorded && !slices.ContainsFunc(l.Runs, func(r *Run) bool { return r.phaseValues != nil }) {
		return a
	}
	measured := map[string]bool{} // by phase
	compared.each(l.Rows, func(row int, _ float64) { measured[l.Rows[row].Phase] = true })
	if len(measured) == 0 {
		return a
	}
	for _, of := range s.anomalyCases(l) {
		c := anomalyValues(m, of.rows)
		c.Name, c.Phase = of.name, phrase.If(len(l.Phases) > 1, of.phase)
		c.Incomplete = c.Incomplete && (measured[of.phase] || compared.expectedIn(of.rows))
		a.Cases = append(a.Cases, c)
	}
	slices.SortStableFunc(a.Cases, func(a, b finding.AnomalyCase) int { return cmp.Compare(b.Worst(), a.Worst()) })
	return a
}

// addAnomalies replaces the claim if the workload is about an anomaly. Any other anomaly that
// occurred becomes a concern.
func (s *Summary) addAnomalies(l *Workload, found *finding.Summary) {
	var claimed string
	if found.Metric.Aggregation == metric.Worst {
		found.Claim = finding.Results{Opening: []finding.Quote{s.anomaly(l, found.Metric)}}
		claimed = found.Metric.Name
		s.RepeatsNeeded = 0
	}
	for _, m := range metric.Anomalies() {
		if m.Name == claimed {
			continue
		}
		if a := s.anomaly(l, m); a.Occurred() {
			found.Concerns.Anomalies = append(found.Concerns.Anomalies, a)
		} else if claimed == "" && m.Group == metric.Stale && l.Answers.Has(workload.Figure(m.Name)) {
			found.Absent = append(found.Absent, a)
		}
	}
}
