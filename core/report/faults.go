package report

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// ofFaults is the caption of the Faults table.
const ofFaults = "fault impact; an outage is the longest time without an acknowledged write"

// Faults returns the fault impact table. It has a row for each kind of fault and series, grouped
// by kind.
func Faults(l *comparison.Workload) Table { return faultsTable(l).Table }

func faultsTable(l *comparison.Workload) estimatesTable {
	m := measurements{Workload: l, lines: l.Faults}
	fault := func(r measuredRow) *comparison.Fault { return r.series.Fault(l.Faults[r.line]) }
	rows := without(m.allRows(), func(r measuredRow) bool { return fault(r) == nil })
	slices.SortStableFunc(rows, func(a, b measuredRow) int { return a.line - b.line })
	t := tableOf(rows)
	t.add(Column{Name: "fault"}, func(r measuredRow) string { return l.Faults[r.line].Name })
	m.addKeys(t, l.Keys, true)
	hasIntervals := m.addImpacts(t, true)
	t.add(Column{"leader changes", true}, func(r measuredRow) string {
		if fault(r).LeaderChanges == nil {
			return "unknown"
		}
		return format.Integer(*fault(r).LeaderChanges)
	})
	t.add(Column{"faults", true}, func(r measuredRow) string { return format.Integer(fault(r).Faults) })
	t.add(Column{"runs", true}, func(r measuredRow) string { return format.Integer(fault(r).Runs) })
	if len(l.FailureDetection()) > 0 {
		t.add(Column{Name: "failure detection"}, func(r measuredRow) string { return cmp.Or(fault(r).FailureDetection, "–") })
	}
	return estimatesTable{Table: t.Table, hasIntervals: hasIntervals}
}

// periodsShown returns those of restart, catch-up and stall that are compared, or that lead the result.
func periodsShown(l *comparison.Workload) []metric.Metric {
	return slices.DeleteFunc(metric.Periods(), func(m metric.Metric) bool {
		leads := slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return slices.ContainsFunc(r.Faults, m.LeadsAfter) })
		return !leads && !slices.ContainsFunc(l.Metrics(), func(c comparison.Metric) bool { return c.Name == m.Name && len(c.Parts(l)) > 0 })
	})
}

// periodCell formats the restart time, catch-up time or stall of a fault.
func periodCell(m metric.Metric, f record.Fault) string {
	switch value, over := m.OfFault(f); {
	case over:
		return m.Unit.Format(value)
	case !m.AppliesTo(f):
		return "–"
	case f.Unended:
		return "> " + m.Unit.Format(value)
	}
	return "unknown"
}

// timeoutMark is appended to an outage that reflects the operation timeout rather than the
// store.
const timeoutMark = " (timeout)"

// formatPeriod formats a duration. If the measured period did not end in most runs, it returns
// the text in `otherwise` instead.
func formatPeriod(e stats.Estimate, open bool, otherwise string) []string {
	if e.N == 0 && open {
		return []string{otherwise, ""}
	}
	return estimateCells(comparison.Nanoseconds, e)
}

// faults returns the table of one run's faults. JSON output and the archive have more fields.
func faults(r record.Account) Table {
	t := Table{Columns: []Column{
		{"fault", false}, {"nodes", false}, {"phase", false}, {"injected at", true}, {"undone after", true}, {"ready after", true},
		{"outage", true}, {"thread outage", true}, {"first write after", true}, {"recovery time", true},
		{"ops lost", true}, {"p99 before", true}, {"during", true}, {"after", true},
	}}
	watched := slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Recovery != nil && f.Recovery.WatchesMissed != nil })
	if watched {
		t.Columns = append(t.Columns, Column{"watches missed", true}, Column{"delivered late", true}, Column{"max delay", true})
	}
	periods := slices.DeleteFunc(metric.Periods(), func(m metric.Metric) bool {
		return !slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return m.AppliesTo(f) && (m.Unmeasured(f) == "" || f.Unmeasured != "") })
	})
	for _, m := range periods {
		t.Columns = append(t.Columns, Column{m.Heading, true})
	}
	settings := comparison.OutageSettingsOf(r.Run, r.Failures)
	if settings.FailureDetection != "" {
		t.Columns = append(t.Columns, Column{"failure detection", false})
	}
	for _, f := range r.Faults {
		name := comparison.FaultName(f)
		if f.Detail != "" {
			name += ", " + f.Detail
		}
		since := func(moment time.Duration) string {
			if moment == 0 {
				return "–"
			}
			return format.Duration(moment - f.Injected)
		}
		into := f.Injected
		if i := slices.IndexFunc(r.Phases, func(p record.Phase) bool { return p.Name == f.Phase }); i >= 0 {
			into -= r.Phases[i].Started
		}
		row := []string{name, strings.Join(f.Nodes, ", "), f.Phase, format.Moment(into), since(f.Lifted), since(f.Undone)}
		row = append(row, faultImpactCells(f, settings)...)
		if watched {
			row = append(row, watches(f.Recovery)...)
		}
		for _, m := range periods {
			row = append(row, periodCell(m, f))
		}
		if settings.FailureDetection != "" {
			row = append(row, settings.FailureDetection)
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// watches formats the missed and late watch events during a fault.
func watches(r *record.Recovery) []string {
	if r == nil || r.WatchesMissed == nil {
		return []string{"–", "–", "–"}
	}
	return []string{format.Integer(*r.WatchesMissed), format.Integer(*r.WatchesLate), format.Duration(*r.WatchDelay)}
}

// faultImpactCells formats a fault's impact as table cells.
func faultImpactCells(f record.Fault, settings comparison.OutageSettings) []string {
	r := f.Recovery
	if r == nil {
		return strings.Split(strings.Repeat("–", 8), "")
	}
	marked := func(outage time.Duration) string {
		if r.FirstAck != nil && settings.IsTimeout(f.Phase, outage) {
			return format.Duration(outage) + timeoutMark
		}
		return format.Duration(outage)
	}
	outage, ofThread, back, lost := marked(r.Outage), marked(r.ThreadOutage), "–", "–"
	if r.FirstAck == nil { // the outage had not ended
		outage, ofThread = "> "+outage, "> "+ofThread
	}
	if r.RateBefore > 0 {
		lost = format.Integer(int64(math.Round(r.LostOps)))
		ns, recovered := metric.Recovery(f)
		if recovered {
			back = format.Duration(time.Duration(ns))
		} else if !f.EndsPhase {
			back = formatObserved(nil)
		}
	}
	latency := func(d time.Duration) string {
		if d == 0 {
			return "–"
		}
		return format.Duration(d)
	}
	return []string{
		outage, ofThread, formatObserved(r.FirstAck), back, lost,
		latency(r.P99Before), latency(r.P99During), latency(r.P99After),
	}
}

// formatObserved formats a duration. A nil duration means that its end was not observed.
func formatObserved(d *time.Duration) string {
	if d == nil {
		return "not seen"
	}
	return format.Duration(*d)
}
