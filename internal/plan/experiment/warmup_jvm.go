package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

// JIT-compiled servers that share their cores with much load compile slowly, and their throughput pauses on
// the way up. Their first warm-up therefore needs the driver's minimum of operations once for each
// threadsPerWarmUpFactor, but at most once more than there are nodes.
const threadsPerWarmUpFactor = 16

// warmUpFactor returns the [Run.WarmUpFactor] for a thread count and a cluster size.
func warmUpFactor(threads, nodes int) int {
	return min(max(threads/threadsPerWarmUpFactor, 1), nodes+1)
}

// focusedWarmUp returns an automatic warm-up of a fresh cluster for a run with a [Run.WarmUpFactor]. It ends
// at its minimums unless throughput is clearly still changing, so a store that declares none hardly waits.
// After the first warm-up, a JIT compiler has only the code of another operation left.
func (r Run) focusedWarmUp(phase load.Phase, least driver.WarmUp) *load.Auto {
	if followsWarmUp(r.Load, phase) {
		least.Time = least.Time * 2 / 3
	} else {
		reachable := int64(phase.For.Seconds() * typicalOpsPerSec / 2)
		least.Ops = max(least.Ops, min(least.Ops*int64(r.WarmUpFactor), reachable))
	}
	return &load.Auto{Least: max(phase.Auto.Least, least.Time), Ops: max(phase.Auto.Ops, least.Ops), Brief: true}
}

// WithFocusedWarmUps applies focusedWarmUp to a copy of the run's load.
func (r Run) WithFocusedWarmUps(least driver.WarmUp) *load.Load {
	focused := *r.Load
	focused.Phases = slices.Clone(r.Load.Phases)
	for i, phase := range r.Load.Phases {
		if phase.Auto != nil {
			focused.Phases[i].Auto = r.focusedWarmUp(phase, least)
		}
	}
	return &focused
}
