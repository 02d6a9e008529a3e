package rundetails

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/wallclock"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// FaultsTable returns the table of one run's faults. JSON output and the archive have more fields.
func FaultsTable(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "fault"},
		{Name: "nodes"},
		{Name: "phase"},
		{Name: "injected at", Right: true},
		{Name: "undone after", Right: true},
		{Name: "ready after", Right: true},
		{Name: "outage", Right: true},
		{Name: "thread outage", Right: true},
		{Name: "first write after", Right: true},
		{Name: "recovery time", Right: true},
		{Name: "unserved ops", Right: true},
		{Name: "p99 before", Right: true},
		{Name: "during", Right: true},
		{Name: "after", Right: true},
	}}
	watched := slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Recovery != nil && f.Recovery.WatchesMissed != nil })
	if watched {
		t.Columns = append(t.Columns,
			tables.Column{Name: "guaranteed events lost", Right: true},
			tables.Column{Name: "delivered late", Right: true},
			tables.Column{Name: "max after ack", Right: true},
		)
	}
	periods := moreslices.Filter(metric.Periods(), func(m metric.Metric) bool {
		return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return m.AppliesTo(f) && (m.Unmeasured(f) == "" || f.Unmeasured != "") })
	})
	for _, m := range periods {
		t.Columns = append(t.Columns, tables.Column{Name: m.Heading, Right: true})
	}
	settings := comparison.OutageSettingsOf(r.Run, r.Failures)
	if settings.FailureDetection != "" {
		t.Columns = append(t.Columns, tables.Column{Name: "failure detection"})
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
		row := []string{name, strings.Join(f.Nodes, ", "), f.Phase, format.Moment(f.Injected), since(f.Lifted), since(f.Undone)}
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

// watches formats the lost and late watch events of a fault. A store that merges changes guarantees only the last of each
// key, so its watchers can miss changes without losing an event.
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
	if f.NoFailover() {
		return append([]string{finding.NoFailoverCell}, strings.Split(strings.Repeat("–", 7), "")...)
	}
	marked := func(outage time.Duration) string {
		if r.FirstAck != nil && outage > f.StoreOutage && settings.IsTimeout(f.Phase, outage) {
			return format.Duration(outage) + tables.TimeoutMark
		}
		return format.Duration(outage)
	}
	outage := marked(r.Outage)
	ofThread := marked(r.ThreadOutage)
	back := "–"
	lost := "–"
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
	return []string{
		outage, ofThread, formatObserved(r.FirstAck), back, lost,
		latencyCell(r.P99Before), latencyCell(r.P99During), latencyCell(r.P99After),
	}
}

// formatObserved formats a duration. A nil duration means that its end was not observed.
func formatObserved(d *time.Duration) string {
	if d == nil {
		return "not seen"
	}
	return format.Duration(*d)
}

// eventsAndFaults returns a run's events and faults in chronological order.
func eventsAndFaults(r record.Account) []record.Event {
	all := slices.Clone(r.Events)
	for _, f := range r.Faults {
		for _, e := range []record.Event{{At: f.Injected, Kind: "fault"}, {At: f.Lifted, Kind: "fault-undone"}, {At: f.Undone, Kind: "fault-over"}} {
			e.Node = strings.Join(f.Nodes, ", ")
			e.Detail = comparison.FaultName(f)
			if e.At > 0 {
				all = append(all, e)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b record.Event) int { return cmp.Compare(a.At, b.At) })
	return all
}

func events(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "at", Right: true},
		{Name: "event"},
		{Name: "node"},
		{Name: "detail"},
	}}
	for _, e := range eventsAndFaults(r) {
		if e.Kind == LogKept || e.Kind == metric.LibraryEvent || e.Kind == wallclock.Event {
			continue // logs are shown last, and the others hold JSON for sizings and exports
		}
		t.Rows = append(t.Rows, []string{format.Moment(e.At), e.Kind, e.Node, e.Detail})
	}
	return t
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
