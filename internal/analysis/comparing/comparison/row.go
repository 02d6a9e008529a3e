package comparison

import (
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Row is one operation of a measured phase of a run, or of one client group in that phase.
type Row struct {
	*ComparedRun
	*record.Summary
}

// Value returns the row's value of a key.
func (r *Row) Value(key string) string {
	switch key {
	case "phase":
		return r.Phase
	case StoredPhaseKey:
		return r.storedPhase()
	case selection.ClientGroup:
		return r.Group
	case "op":
		return r.Op
	case "invalid":
		return strconv.FormatBool(r.IsInvalid())
	}
	return r.ComparedRun.Value(key)
}

// IsInvalid returns the row's column `invalid` in the view `results`.
func (r *Row) IsInvalid() bool {
	return warning.Invalidates(r.StoredWarnings, r.storedPhase(), r.hasStoredPhase) || warning.MostlyFailed(r.Summary, r.Faults)
}

// markInvalid marks the runs that have an invalid result, whether or not that result is selected.
func (m *Measured) markInvalid(runs map[int64]*ComparedRun) {
	var row Row
	for i := range m.Summaries {
		row.Summary = &m.Summaries[i]
		if row.ComparedRun == nil || row.ID != row.RunID {
			row.ComparedRun = runs[row.RunID]
		}
		if row.ComparedRun != nil && !row.Warmup && row.IsInvalid() {
			row.invalid = true
		}
	}
}

// PerThread returns the throughput of one thread.
func (r *Row) PerThread() float64 {
	threads := r.Threads
	if g, known := r.Clients(r.Phase, r.Group); known {
		threads = g.Threads
	}
	return r.Throughput / float64(max(threads, 1))
}

// HadLiveClients reports whether the row's phase opened live clients, or tried to.
func (r *Row) HadLiveClients() bool {
	return slices.ContainsFunc(warning.OfRun(r.Run), func(w record.Warning) bool {
		return w.Phase == r.Phase && (w.Code == warning.LiveClients.Code || w.Code == warning.SessionsRefused.Code || w.Code == warning.GeneratorLimit.Code)
	})
}

// ErrorsUnknown reports whether the row's source does not state how many operations failed.
func (r *Row) ErrorsUnknown() bool {
	return r.ComparedRun != nil && metric.ErrorsUnknown(r.Run, r.Summary)
}

// Part returns the phase, client group and operation of the row.
func (r *Row) Part() Part { return Part{Phase: r.Phase, Group: r.Group, Op: r.Op} }
