package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// isVoid reports whether a run was interrupted by the loss of a host.
func isVoid(r *record.Run) bool {
	return r.State == record.Interrupted && slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return w.Code == warning.HostLost.Code })
}

// dropRepeatedVoids removes the void runs that have been repeated. Until then, a void run stands for
// a missing result, like any interrupted run.
func (m *Measured) dropRepeatedVoids() {
	type slot struct {
		experiment int64
		position   int
	}
	last := map[slot]int64{}
	for i := range m.Runs {
		if r := &m.Runs[i]; isVoid(r) {
			last[slot{r.Experiment, r.Position}] = r.ID
		}
	}
	if len(last) == 0 {
		return
	}
	for _, r := range m.Runs {
		at := slot{r.Experiment, r.Position}
		last[at] = max(last[at], r.ID)
	}
	m.Runs = slices.DeleteFunc(m.Runs, func(r record.Run) bool { return isVoid(&r) && r.ID < last[slot{r.Experiment, r.Position}] })
}
