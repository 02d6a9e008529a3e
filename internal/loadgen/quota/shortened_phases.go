package quota

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Grows reports whether an operation can leave more space in use. In an automatic warm-up, a
// thread deletes as many keys as it adds.
func Grows(cost driver.WriteCost, op sample.Op, keys load.Keys, autoWarmUp bool) bool {
	adds := op.Numbered() || op.Target() == sample.TargetNewKey || op.Target() == sample.TargetAnyKey && keys.Space != load.SpaceShared
	switch {
	case !op.Writes():
		return false
	case cost.History:
		return true
	case cost.Tombstones:
		return adds || op == sample.OpMulti || op.Recipe() && op.Effect() == sample.EffectNone
	}
	return adds && !autoWarmUp
}

// Weight returns a phase's part of the run's allowance, relative to the other phases. It is 0
// unless the phase takes more space the longer it lasts, and may end early. A phase with a rate,
// a ramp or faults means something else if it is cut short.
func Weight(cost driver.WriteCost, l *load.Load, phase load.Phase) float64 {
	timed := phase.For != 0 || phase.TimeLimit != 0
	if !timed || phase.Faulty || len(phase.Faults) > 0 || phase.Searches() {
		return 0
	}
	for _, m := range l.Members(1) {
		own, takesPart := phase.Of(m.Name)
		grows := slices.ContainsFunc(own.Mix, func(s load.Share) bool { return Grows(cost, s.Op, m.Keys, phase.Auto != nil) })
		ramps := own.ActiveTo > 0
		paced := own.Rate > 0 && phase.Auto == nil // an automatic warm-up may end early even with a rate
		switch {
		case !takesPart || !grows || ramps || paced:
		case phase.Warmup:
			return 0.5
		default:
			return 1
		}
	}
	return 0
}

// Weights returns the total weight of some phases of a load.
func Weights(cost driver.WriteCost, l *load.Load, phases []load.Phase) (total float64) {
	for _, phase := range phases {
		total += Weight(cost, l, phase)
	}
	return total
}

// Shortened returns the warning for a measured phase that ended early to save storage.
func Shortened(phase load.Phase, ops int64, took time.Duration) record.Warning {
	planned := max(phase.For, phase.TimeLimit)
	return warning.PhaseShortened.New(
		warning.Phase(phase.Name),
		warning.Count("operations", ops, "operation"),
		warning.Duration("duration_ns", took),
		warning.Duration("planned_ns", planned),
		warning.Duration("omitted_ns", max(planned-took, 0)),
	)
}
