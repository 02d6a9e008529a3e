package experiment

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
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

// compilingWarmUp returns the first warm-up of a fresh cluster. It ends at its minimums unless throughput is
// clearly still changing, so a store that declares none hardly waits. The factor never asks for more operations
// than fit into the maximum duration.
func compilingWarmUp(least driver.WarmUp, factor int, most time.Duration) *load.Auto {
	reachable := int64(most.Seconds() * typicalOpsPerSec / 2)
	return &load.Auto{Least: least.Time, Ops: max(least.Ops, min(least.Ops*int64(factor), reachable)), Brief: true}
}

// focusedWarmUp returns an automatic warm-up of the workload for a run with a [Run.WarmUpFactor]. After
// the first warm-up, a JIT compiler has only the code of another operation left.
func (r Run) focusedWarmUp(phase load.Phase, least driver.WarmUp) *load.Auto {
	factor := r.WarmUpFactor
	if followsWarmUp(r.Load, phase) {
		least.Time = least.Time * 2 / 3
		factor = 1
	}
	auto := compilingWarmUp(least, factor, phase.For)
	auto.Least = max(auto.Least, phase.Auto.Least)
	auto.Ops = max(auto.Ops, phase.Auto.Ops)
	return auto
}

// FitWarmUps returns the run's load with the minimums that its automatic warm-ups need. `cold` means that the
// cluster is deployed, and has not executed the workload yet.
func (r Run) FitWarmUps(plugin protocol.Description, cold bool) *load.Load {
	if cold && r.WarmsUpCluster() {
		return r.withSettling()
	}
	var least driver.WarmUp
	if cold {
		least = plugin.MinWarmUp
	}
	if r.WarmUpFactor > 0 {
		return r.WithFocusedWarmUps(least)
	}
	l := r.withTypicalWarmUp(r.Load.WithMinimumWarmUp(least.Time, least.Ops), plugin)
	if r.BriefWarmUp {
		return WithBriefWarmUp(l, r.Load)
	}
	return l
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
