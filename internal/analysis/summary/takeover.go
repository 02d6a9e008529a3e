package summary

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// keptLocks returns the results in which no waiter got the lock of its dead holder.
func keptLocks(l *comparison.Workload) (all []finding.KeptLock) {
	for _, s := range l.Series {
		for i := range s.Operations {
			o := &s.Operations[i]
			if limit := o.NotTakenOverWithin(); limit > 0 {
				on := format.If(len(l.Series) > 1, storename.Of(l.Runs).Series(shortNames(l)(s)))
				all = append(all, finding.KeptLock{On: on, Silent: o.Op == sample.OpSilenceTakeover.String(), Limit: limit})
			}
		}
	}
	return all
}

// keepsLocks reports whether [keptLocks] explains why some series has no latency for a part.
func keepsLocks(l *comparison.Workload, part comparison.Part) bool {
	return slices.ContainsFunc(l.Series, func(s *comparison.Series) bool { return s.Operation(part).NotTakenOverWithin() > 0 })
}
