package design

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// isVoid reports whether a run was interrupted by the loss of a host, because its search did not confirm a rate,
// or because its round needed a longer warm-up.
func isVoid(r *record.Run) bool {
	voids := func(w record.Warning) bool {
		return w.Code == warning.HostLost.Code || w.Code == warning.TargetMissedAgain.Code || w.Code == warning.WarmUpRepeated.Code
	}
	return r.State == record.Interrupted && slices.ContainsFunc(r.WarningDetails, voids)
}

// DeleteRepeatedVoids removes the void runs that have been repeated. Until then, a void run stands for
// a missing result, like any interrupted run.
func DeleteRepeatedVoids(runs []record.Run) []record.Run {
	type slot struct {
		experiment int64
		position   int
	}
	last := map[slot]int64{}
	for i := range runs {
		if r := &runs[i]; isVoid(r) {
			last[slot{r.Experiment, r.Position}] = r.ID
		}
	}
	if len(last) == 0 {
		return runs
	}
	for _, r := range runs {
		at := slot{r.Experiment, r.Position}
		last[at] = max(last[at], r.ID)
	}
	return slices.DeleteFunc(runs, func(r record.Run) bool { return isVoid(&r) && r.ID < last[slot{r.Experiment, r.Position}] })
}
