package engine

import (
	"math"
	"sync/atomic"

	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
)

// allowance ends a phase early when it has used its part of the run's storage, so that the run
// has a result instead of being stopped by the guard.
type allowance struct {
	endAt    atomic.Int64 // the held space at which the current phase ends; 0 if there is none
	usedUp   atomic.Bool
	endPhase func()
	spent    int64 // by the earlier phases
}

// leftInPhase returns the space that the current phase may still use.
func (g *spaceGuard) leftInPhase() int64 {
	endAt := g.endAt.Load()
	if endAt == 0 {
		return math.MaxInt64
	}
	return endAt - g.held.Load()
}

// shortened reports whether the latest phase has used up its part of the allowance.
func (e *engine) shortened() bool {
	g := e.workers[0].guard
	return g != nil && g.usedUp.Load()
}

// allot gives a phase its part of the remaining allowance, before its threads start. The function
// `end` ends the phase. Call the result after the phase.
func (e *engine) allot(stage load.Stage, end func()) (settle func(ending)) {
	g := e.workers[0].guard
	if g == nil || g.terms.Allowance == 0 {
		return func(ending) {}
	}
	g.usedUp.Store(false)
	weight := quota.Weight(g.cost, e.Load, stage.Phase)
	before := max(g.held.Load(), 0)
	spend := func(ending) { g.spent += max(g.held.Load()-before, 0) }
	if weight == 0 && stage.Auto != nil { // the plan does not count the few keys that such a warm-up leaves
		return spend
	}
	if weight == 0 {
		return func(ending) {}
	}
	left := max(g.share*float64(g.terms.Allowance)-float64(g.spent), 0)
	began := e.began
	g.endPhase = end
	allotted := int64(left * weight / quota.Weights(g.cost, e.Load, e.Load.Phases[stage.Of:]))
	g.endAt.Store(before + 1 + allotted) // the 1 keeps it above 0, which means no limit
	return func(ended ending) {
		g.endAt.Store(0)
		spend(ended)
		if g.usedUp.Load() && !stage.Warmup {
			e.warn(quota.Shortened(stage.Phase, int64(float64(ended.samples)/g.share), ended.at-began))
		}
	}
}
