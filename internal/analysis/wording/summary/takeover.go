package summary

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// keptLocks returns the results in which no waiter got the lock of its dead holder.
func keptLocks(w *comparison.Workload) (all []finding.KeptLock) {
	for _, s := range w.Series {
		for i := range s.Operations {
			o := &s.Operations[i]
			if limit := o.NotTakenOverWithin(); limit > 0 {
				on := format.If(len(w.Series) > 1, storename.Of(w.Runs).Series(shortNames(w)(s)))
				all = append(all, finding.KeptLock{On: on, Silent: o.Op == sample.OpSilenceTakeover.String(), Limit: limit})
			}
		}
	}
	return all
}

// keepsLocks reports whether [keptLocks] explains why some series has no latency for a part.
func keepsLocks(w *comparison.Workload, part comparison.Part) bool {
	return slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return s.Operation(part).NotTakenOverWithin() > 0 })
}
