package report

import (
	"cmp"
	"slices"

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
