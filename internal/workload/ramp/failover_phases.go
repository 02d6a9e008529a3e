package ramp

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// This file has the failovers of a sizing run.

const silenceSuffix = "silence"

// PacketsDropped is the detail of the fault of a silent leader whose kernel no longer acknowledged packets.
const PacketsDropped = "packets dropped"

// LongestWait bounds how long the leader stays down for the limit of a target, in place of [load.FailoverLimit].
const LongestWait = 10 * time.Minute

const (
	beforeFailure = 2 * time.Second
	afterWait     = time.Minute // the most time for the leader's return and the clients' recovery
)

// failoverPhases returns a phase in which the leader crashes, and one in which it goes silent. They repeat
// the last phase with a rate, preferably one that writes.
func (m Method) failoverPhases(l *load.Load) []load.Phase {
	var origin load.Phase
	for _, phase := range l.Phases {
		// A phase with a barrier cannot end at an arbitrary time.
		barrier := slices.ContainsFunc(phase.Mix, func(s load.Share) bool { return s.Op.Target() == sample.TargetBarrier })
		if isRated(phase) && !barrier && (hasWrites(phase) || !hasWrites(origin)) {
			origin = phase
		}
	}
	if origin.Name == "" {
		return nil
	}
	return []load.Phase{m.withFailure(origin, failoverSuffix, load.Kill), m.withFailure(origin, silenceSuffix, load.Pause)}
}

func hasWrites(phase load.Phase) bool {
	return slices.ContainsFunc(phase.Each(), statesWrites)
}

func (m Method) withFailure(origin load.Phase, suffix string, action load.Action) load.Phase {
	wait := cmp.Or(m.Wait, load.FailoverLimit)
	phase := withLeaderKill(atPeak(origin))
	phase.Name = origin.Name + "_" + suffix
	phase.Failover = true
	phase.For = beforeFailure + load.FailoverCalm
	phase.UntilRecovered = beforeFailure + wait + afterWait
	phase.Faults = []load.PlannedFault{{Do: action, To: load.ToLeader, At: beforeFailure, For: wait}}
	return phase
}

// atPeak replaces the ramps of a phase, which need a fixed duration, by their highest levels.
func atPeak(phase load.Phase) load.Phase {
	phase.Rate = max(phase.Rate, phase.RateTo)
	phase.RateTo = 0
	phase.Active = max(phase.Active, phase.ActiveTo)
	phase.ActiveTo = 0
	phase.Steps = 0
	phase.Groups = slices.Clone(phase.Groups)
	for i, group := range phase.Groups {
		phase.Groups[i] = atPeak(group)
	}
	return phase
}

// Failures counts the failovers of each kind that a candidate still needs.
type Failures struct{ Crashes, Silences int }

// Take returns the failures of the next run, and deducts them. If only one crash and one silence are left and
// another run is certain to follow, the silence is left to that run, so that each gets its own cluster.
func (f *Failures) Take(anotherFollows bool) (crash, silence bool) {
	crash = f.Crashes > 0
	deferred := anotherFollows && f.Crashes == 1 && f.Silences == 1
	silence = f.Silences > 0 && !deferred
	if crash {
		f.Crashes--
	}
	if silence {
		f.Silences--
	}
	return crash, silence
}

// The failover phase lasts as long as the phase that it repeats, within these limits.
const (
	shortestFailover = 6 * time.Second
	longestFailover  = 20 * time.Second
)

const failoverSuffix = "failover"

// withLeaderKill returns a phase in which the leader is down for the middle half.
func withLeaderKill(phase load.Phase) load.Phase {
	phase.Name += "_" + failoverSuffix
	phase.For = min(max(phase.For, shortestFailover), longestFailover)
	phase.Ops = 0
	phase.TotalOps = 0
	phase.TimeLimit = 0
	phase.Faults = []load.PlannedFault{{Do: load.Kill, To: load.ToLeader, At: phase.For / 4, For: phase.For / 2}}
	phase.Faulty = true
	phase.Optional = true
	return phase
}
