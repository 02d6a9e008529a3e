package load

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// IsStationary reports whether the load gives a warm store no reason to become faster during the phase with this index.
func (l *Load) IsStationary(index, threads int) bool {
	p := l.Phases[index]
	recovers := slices.ContainsFunc(l.Phases[:index+1], func(p Phase) bool { return p.Faulty || len(p.Faults) > 0 })
	if recovers || p.For == 0 || p.Searches() || p.Climbs || p.TakesOver() {
		return false
	}
	offered := l.Offered(p, threads)
	if offered > 0 && index > 0 && !l.Phases[index-1].Warmup {
		before := l.Phases[index-1]
		earlier := l.Offered(before, threads)
		if earlier == 0 || earlier > offered || before.RateTo > 0 { // after a heavier load, a store first does the work that it has deferred
			return false
		}
	}
	return !slices.ContainsFunc(p.Each(), func(own Phase) bool { return own.RateTo > 0 || own.ActiveTo > 0 || own.drains() })
}

// drains reports whether the phase's mix deletes more keys than it creates.
func (p Phase) drains() bool {
	created, deleted := 0.0, 0.0
	for _, share := range p.Mix {
		switch share.Op.Effect() {
		case sample.EffectCreate:
			created += share.Weight
		case sample.EffectDelete:
			deleted += share.Weight
		}
	}
	return deleted > created
}
