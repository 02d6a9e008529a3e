package executor

import (
	"cmp"
	"math"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/syncdelay"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/hardware"
)

// This file archives the evidence from which package hardware names the limit of a result.

// shortestUsage is the shortest phase whose CPU time, which is counted in ticks of 10 ms, means anything.
const shortestUsage = 200 * time.Millisecond

// usageReading holds a run's totals at one moment. A CPU time is NaN if it is unknown.
type usageReading struct {
	at               time.Time
	nodes, generator float64 // CPU seconds on this machine
	syncs            syncdelay.Counters
	throttled        throttledPeriods
	failure          error // of the emulated disk
}

// phaseUsage is the growth of those totals while a phase was measured.
type phaseUsage struct {
	wall             time.Duration
	nodes, generator float64
	syncs            syncdelay.Counters
	throttled        throttledPeriods
}

// phaseUsages holds the usage of a run's measured phases.
type phaseUsages struct {
	roundTrip      time.Duration // measured between the nodes' hosts; 0 if unknown
	generatorCores float64       // 0 unless the load generator is pinned
	loadDistance   time.Duration // to an existing cluster; 0 if unknown
	hosts          monitor.HostUsage

	mu      sync.Mutex
	of      map[string]phaseUsage
	began   map[string]time.Duration // on the run's clock
	lasted  map[string]time.Duration // on the run's clock
	missed  int64                    // see syncdelay.Counters
	failure error
}

// add adds the growth between two readings to a phase, and returns that growth.
func (u *phaseUsages) add(phase string, from, to usageReading) phaseUsage {
	grown := func(from, to float64) float64 {
		if to < from { // a process has ended
			return math.NaN()
		}
		return to - from
	}
	more := phaseUsage{wall: to.at.Sub(from.at), nodes: grown(from.nodes, to.nodes), generator: grown(from.generator, to.generator)}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.of == nil {
		u.of = map[string]phaseUsage{}
	}
	sum := u.of[phase]
	sum.wall += more.wall
	sum.nodes += more.nodes
	sum.generator += more.generator
	sum.syncs.AddGrowth(from.syncs, to.syncs)
	sum.throttled = sum.throttled.withGrowth(from.throttled, to.throttled)
	u.of[phase], u.missed, u.failure = sum, to.syncs.Missed, cmp.Or(u.failure, from.failure, to.failure)
	return more
}

func (u *phaseUsages) begin(phase string, at time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.began == nil {
		u.began = map[string]time.Duration{}
	}
	u.began[phase] = at
}

// elapsed returns how long a phase has been measured at a time on the run's clock.
func (u *phaseUsages) elapsed(phase string, at time.Duration) (_ time.Duration, known bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if lasted, ended := u.lasted[phase]; ended {
		return lasted, true
	}
	began, known := u.began[phase]
	return at - began, known && at > began
}

// throttledPeriods counts, for each node, the periods in which it used up its quota.
type throttledPeriods map[string]int64

// withGrowth adds the growth between two readings. It may change t, which may be nil.
func (t throttledPeriods) withGrowth(from, to throttledPeriods) throttledPeriods {
	for name, count := range to {
		earlier, known := from[name]
		if !known || count < earlier {
			continue
		}
		if t == nil {
			t = throttledPeriods{}
		}
		t[name] += count - earlier
	}
	return t
}

// share returns the fraction of the periods of a duration in which the most throttled node was throttled, or NaN.
func (t throttledPeriods) share(of time.Duration) float64 {
	if len(t) == 0 {
		return math.NaN()
	}
	var maxPeriods int64
	for _, count := range t {
		maxPeriods = max(maxPeriods, count)
	}
	return min(1, float64(maxPeriods)*hardware.QuotaPeriod.Seconds()/of.Seconds())
}
