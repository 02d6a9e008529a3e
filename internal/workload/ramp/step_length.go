package ramp

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

// A step at another multiple lasts a third as long as the stated load, within these limits. One with too
// few samples lasts up to sparseStretch times as long.
const (
	shortestStep  = 10 * time.Second
	longestStep   = 30 * time.Second
	sparseStretch = 4
)

func (m Method) stepLength(stated time.Duration, multiple float64) time.Duration {
	usual := min(max(stated/3, shortestStep), longestStep, stated)
	wanted := min(float64(m.Enough)/multiple, float64(sparseStretch*usual))
	return max(usual, time.Duration(wanted))
}

// Apply returns a load with the method's rates and its time at the stated load.
func (m Method) Apply(l *load.Load) *load.Load {
	var measured time.Duration
	for _, phase := range l.Phases {
		if isRated(phase) {
			measured += phase.For
		}
	}
	applied := *l
	applied.Phases = nil
	for _, phase := range l.Phases {
		if isRated(phase) && phase.For > 0 && measured < m.Hold {
			phase.For = time.Duration(math.Ceil(float64(phase.For) / float64(measured) * float64(m.Hold)))
		}
		raised := multiplyRates(phase, func(group string) float64 { return max(m.Raised[group], 1) })
		applied.Phases = append(applied.Phases, raised)
	}
	return &applied
}

// Expand is like the function [Expand], for this method. The steps above the stated load are skipped
// after a miss, and there are two failovers.
func (m Method) Expand(l *load.Load, multiples []float64) (*load.Load, error) {
	stated := m.Apply(l)
	expanded, err := Expand(stated, multiples)
	if err != nil {
		return nil, err
	}
	for i, phase := range expanded.Phases {
		role := RoleOf(phase.Name)
		if role.Multiple == Stated {
			continue
		}
		origin := slices.IndexFunc(stated.Phases, func(p load.Phase) bool { return p.Name == role.Origin })
		expanded.Phases[i].For = m.stepLength(stated.Phases[origin].For, role.Multiple)
		expanded.Phases[i].Climbs = role.Multiple > Stated
	}
	expanded.Phases = slices.DeleteFunc(expanded.Phases, func(p load.Phase) bool { return RoleOf(p.Name).Failover })
	expanded.Phases = append(expanded.Phases, m.failoverPhases(stated)...)
	return expanded, expanded.Validate()
}
