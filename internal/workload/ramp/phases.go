// Package ramp derives the phases of a sizing experiment, which measures a workload at multiples of
// its own rates and then kills the leader, all on one cluster.
//
// A run warms up a fresh cluster at the stated load, and then measures steps. A step multiplies the
// rates, and keeps the numbers of clients and keys. Package search judges the steps.
package ramp

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// longestStretch limits how much longer a step below the stated load lasts. The extra time makes up
// for the samples that its lower rate loses.
const longestStretch = 2

// Role is the part that a measured phase has in a sizing run.
type Role struct {
	Origin   string  // the phase of the workload that it repeats, or its own name
	Multiple float64 // of the workload's rates
	Failover bool
	Silent   bool // in this failover, the leader goes silent instead of crashing
}

// Added reports whether the phase is not one of the workload's own.
func (r Role) Added() bool { return r.Failover || r.Multiple != Stated }

// RoleOf returns the role of a measured phase.
func RoleOf(phase string) Role {
	origin, suffix, added := strings.Cut(phase, "_")
	if added && (suffix == failoverSuffix || suffix == silenceSuffix) {
		return Role{Origin: origin, Multiple: Stated, Failover: true, Silent: suffix == silenceSuffix}
	}
	if added && strings.HasSuffix(suffix, "x") {
		multiple, err := ParseMultiple(suffix)
		if err == nil {
			return Role{Origin: origin, Multiple: multiple}
		}
	}
	return Role{Origin: phase, Multiple: Stated}
}

// Expand returns the load of a sizing run. Each measured phase with a rate is repeated for every
// multiple, in ascending order. If the load writes, a phase in which the leader is killed comes last.
func Expand(l *load.Load, multiples []float64) (*load.Load, error) {
	rated, err := ratedPhases(l)
	if err != nil {
		return nil, err
	}
	first := slices.IndexFunc(l.Phases, func(p load.Phase) bool { return p.Name == rated[0].Name })
	expanded := *l
	expanded.Phases = slices.Clone(l.Phases[:first])
	for _, multiple := range Normalize(multiples) {
		if multiple == Stated {
			expanded.Phases = append(expanded.Phases, l.Phases[first:]...)
			continue
		}
		for _, phase := range rated {
			expanded.Phases = append(expanded.Phases, scale(phase, multiple))
		}
	}
	for _, phase := range slices.Backward(rated) {
		if hasWrites(phase) {
			expanded.Phases = append(expanded.Phases, withLeaderKill(phase))
			break
		}
	}
	return &expanded, expanded.Validate()
}

// statesWrites reports whether a group's part of a phase has writes that belong to the stated load.
func statesWrites(own load.Phase) bool {
	return !own.Background && slices.ContainsFunc(own.Mix, func(s load.Share) bool { return s.Op.Writes() })
}

// ratedPhases returns the measured phases that have a rate, or an error if the load cannot be sized.
func ratedPhases(l *load.Load) (rated []load.Phase, err error) {
	for _, phase := range l.Phases {
		switch {
		case len(phase.Faults) > 0:
			return nil, fmt.Errorf("phase %s has faults, but sizing injects its own: remove them", phase.Name)
		case phase.Searches():
			return nil, fmt.Errorf("phase %s searches for a rate, but sizing needs the rate that you expect: remove `until`", phase.Name)
		case isRated(phase):
			rated = append(rated, phase)
		}
	}
	if len(rated) == 0 {
		return nil, errors.New("no measured phase has a `rate`, so there is no load to multiply: use a workload such as cache-directory or latency-at-rate")
	}
	return rated, nil
}

func isRated(phase load.Phase) bool { return !phase.Warmup && !phase.Fill && hasRate(phase) }

func hasRate(phase load.Phase) bool {
	return slices.ContainsFunc(phase.Each(), func(own load.Phase) bool { return own.Rate > 0 })
}

// scale returns a phase at a multiple of its rates. Background groups and closed loops stay as they are.
func scale(phase load.Phase, multiple float64) load.Phase {
	phase.Name += "_" + formatMultiple(multiple) + "x"
	if multiple < Stated {
		phase.For = time.Duration(float64(phase.For) * min(1/multiple, longestStretch))
	}
	return multiplyRates(phase, func(group string) float64 {
		own, _ := phase.Of(group)
		if own.Background {
			return 1
		}
		return multiple
	})
}

// multiplyRates returns a phase in which the rates of each group are multiplied. A load without groups
// has one without a name.
func multiplyRates(phase load.Phase, factor func(group string) float64) load.Phase {
	phase.Rate *= factor("")
	phase.RateTo *= factor("")
	phase.Groups = slices.Clone(phase.Groups)
	for i, group := range phase.Groups {
		phase.Groups[i].Rate *= factor(group.Name)
		phase.Groups[i].RateTo *= factor(group.Name)
	}
	return phase
}

// Choice is the part of an expanded load that one run executes. The workload's own phases are always
// part of it.
type Choice struct {
	Multiples []float64
	Failover  bool // the leader crashes
	Silence   bool // the leader goes silent
}

// Of returns an expanded load without the phases that were not chosen.
func (c Choice) Of(l *load.Load) *load.Load {
	reduced := *l
	reduced.Phases = moreslices.Filter(l.Phases, func(p load.Phase) bool {
		role := RoleOf(p.Name)
		if role.Silent {
			return c.Silence
		}
		if role.Failover {
			return c.Failover
		}
		return !role.Added() || slices.Contains(c.Multiples, role.Multiple)
	})
	return &reduced
}

// Rates returns the writes and the reads per second of a load's last measured phase with a rate,
// without background groups and closed loops. Both are 0 if there is no such phase.
func Rates(l *load.Load, threads int) (writes, reads float64) {
	for _, phase := range slices.Backward(l.Phases) {
		if phase.Warmup || RoleOf(phase.Name).Added() || !hasRate(phase) {
			continue
		}
		for _, m := range l.Members(threads) {
			own, _ := phase.Of(m.Name)
			if own.Background {
				continue
			}
			total := 0.0
			for _, share := range own.Mix {
				total += share.Weight
			}
			for _, share := range own.Mix {
				rate := own.Offered(m.Threads) * share.Weight / total
				if share.Op.Writes() {
					writes += rate
				} else {
					reads += rate
				}
			}
		}
		break
	}
	return writes, reads
}
