package monitor

import (
	"cmp"
	"math"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/syncdelay"
	"github.com/benchctl/benchctl/internal/model/record"
)

// This file archives the evidence from which package hardware names the limit of a result.

// ShortestUsage is the shortest phase whose CPU time, which is counted in ticks of 10 ms, means anything.
const ShortestUsage = 200 * time.Millisecond

// UsageReading holds a run's totals at one moment. A CPU time is NaN if it is unknown.
type UsageReading struct {
	At               time.Time
	Nodes, Generator float64 // CPU seconds on this machine
	Syncs            syncdelay.Counters
	Throttled        ThrottledPeriods
	Failure          error // of the emulated disk
}

// PhaseUsage is the growth of those totals while a phase was measured.
type PhaseUsage struct {
	Wall             time.Duration
	Nodes, Generator float64
	Syncs            syncdelay.Counters
	Throttled        ThrottledPeriods
}

// PhaseUsages holds the usage of a run's measured phases.
type PhaseUsages struct {
	RoundTrip      time.Duration // measured between the nodes' hosts; 0 if unknown
	GeneratorCores float64       // 0 unless the load generator is pinned
	LoadDistance   time.Duration // to an existing cluster; 0 if unknown
	Hosts          HostUsage

	Mu      sync.Mutex
	Of      map[string]PhaseUsage
	Began   map[string]time.Duration // on the run's clock
	Lasted  map[string]time.Duration // on the run's clock
	Missed  int64                    // see syncdelay.Counters
	Failure error
}

// Add adds the growth between two readings to a phase, and returns that growth.
func (u *PhaseUsages) Add(phase string, from, to UsageReading) PhaseUsage {
	grown := func(from, to float64) float64 {
		if to < from { // a process has ended
			return math.NaN()
		}
		return to - from
	}
	more := PhaseUsage{Wall: to.At.Sub(from.At), Nodes: grown(from.Nodes, to.Nodes), Generator: grown(from.Generator, to.Generator)}
	u.Mu.Lock()
	defer u.Mu.Unlock()
	if u.Of == nil {
		u.Of = map[string]PhaseUsage{}
	}
	sum := u.Of[phase]
	sum.Wall, sum.Nodes, sum.Generator = sum.Wall+more.Wall, sum.Nodes+more.Nodes, sum.Generator+more.Generator
	sum.Syncs.AddGrowth(from.Syncs, to.Syncs)
	sum.Throttled = sum.Throttled.WithGrowth(from.Throttled, to.Throttled)
	u.Of[phase], u.Missed, u.Failure = sum, to.Syncs.Missed, cmp.Or(u.Failure, from.Failure, to.Failure)
	return more
}

func (u *PhaseUsages) Begin(phase string, at time.Duration) {
	u.Mu.Lock()
	defer u.Mu.Unlock()
	if u.Began == nil {
		u.Began = map[string]time.Duration{}
	}
	u.Began[phase] = at
}

// Elapsed returns how long a phase has been measured at a time on the run's clock.
func (u *PhaseUsages) Elapsed(phase string, at time.Duration) (_ time.Duration, known bool) {
	u.Mu.Lock()
	defer u.Mu.Unlock()
	if lasted, ended := u.Lasted[phase]; ended {
		return lasted, true
	}
	began, known := u.Began[phase]
	return at - began, known && at > began
}

// MeanNanoseconds returns the mean of observations in seconds, or NaN if there are none.
func MeanNanoseconds(readings []record.Reading) float64 {
	var sum, n float64
	for _, r := range readings {
		sum, n = sum+r.Value, n+r.Count
	}
	return sum / n * float64(time.Second)
}
