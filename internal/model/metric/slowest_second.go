package metric

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// This file counts the operations that end in each second of a phase, and finds the
// slowest second. The metric and its chart both use it.

// FewestSeconds is the number of seconds at full load that a phase needs to have a slowest second.
const FewestSeconds = 3

// maxSeconds bounds the memory that an implausible time can take. It is about 48 days.
const maxSeconds = 1 << 22

// In a phase that ends after a count, the load drains away as threads finish their share. That is
// no stall. But the threads on one node may finish long before the others, and a growing store is
// most likely to stall at the end. A second of the drain therefore still counts if the remaining
// threads had sent [minLoad] of the requests, and it is below [stalledBelow] of their usual rate.
const (
	minLoad      = 0.25
	stalledBelow = 0.5
)

// Second is a whole second, counted from the start of its phase.
type Second struct {
	Ops, Errors int64 // successful and failed operations that ended in it
	Draining    bool  // it cannot be the slowest second, because threads had finished their share
}

// SecondCounter counts the samples of one phase.
type SecondCounter struct {
	phase   load.Phase
	started time.Duration
	seconds []Second
	threads map[int]thread
}

type thread struct {
	ops   int64
	ended time.Duration // its last operation, from the start of the phase
}

// HasSlowestSecond reports whether a phase can have a slowest second. That of a ramp would describe the load.
func HasSlowestSecond(phase load.Phase) bool {
	ramps := func(own load.Phase) bool { return own.ActiveTo > 0 || own.RateTo > 0 && !own.Searches() }
	return !phase.Warmup && !slices.ContainsFunc(phase.Each(), ramps)
}

// NewSecondCounter returns a counter for a phase that started at the given time of its run.
func NewSecondCounter(phase load.Phase, started time.Duration) *SecondCounter {
	return &SecondCounter{phase: phase, started: started, threads: map[int]thread{}}
}

// Add counts a chunk of one thread. Chunks may arrive in any order. The successes are those of [sample.Op.InTotal].
func (c *SecondCounter) Add(number int, samples []sample.Sample) {
	t := c.threads[number]
	for i := range samples {
		s := &samples[i]
		at := time.Duration(s.End()) - c.started
		if s.Op == sample.OpWatch || at < 0 || at >= maxSeconds*time.Second {
			continue
		}
		second := int(at / time.Second)
		for second >= len(c.seconds) {
			c.seconds = append(c.seconds, Second{})
		}
		t.ended = max(t.ended, at)
		if s.Status != sample.OK {
			c.seconds[second].Errors++
			continue
		}
		if s.Op.InTotal() {
			c.seconds[second].Ops++
			t.ops++
		}
	}
	if t.ended > 0 {
		c.threads[number] = t
	}
}

// Seconds returns the whole seconds of a phase that ended at the given time of its run. It returns
// nil if fewer than [FewestSeconds] of them had the full load.
func (c *SecondCounter) Seconds(ended time.Duration) []Second {
	length := ended - c.started
	if limit := c.phase.Longest(); limit > 0 { // afterwards, the phase only waits for operations in flight
		length = min(length, limit)
	}
	loaded := length
	if c.phase.For == 0 || length < c.phase.For { // a storage limit may give a timed phase a count
		for _, t := range c.threads {
			loaded = min(loaded, t.ended)
		}
	}
	if loaded < FewestSeconds*time.Second || length > maxSeconds*time.Second || len(c.threads) == 0 {
		return nil
	}
	seconds := make([]Second, length/time.Second)
	copy(seconds, c.seconds)
	full := int(loaded / time.Second)
	usual := medianOps(seconds[:full])
	for i := full; i < len(seconds); i++ {
		left := c.loadAt(time.Duration(i+1) * time.Second)
		seconds[i].Draining = left < minLoad || float64(seconds[i].Ops) >= stalledBelow*left*usual
	}
	return seconds
}

// loadAt returns the fraction of the threads that had not finished at a time, weighted by their rates.
func (c *SecondCounter) loadAt(at time.Duration) float64 {
	var working, all float64
	for _, t := range c.threads {
		rate := float64(t.ops) / t.ended.Seconds()
		all += rate
		if t.ended >= at {
			working += rate
		}
	}
	if all == 0 {
		return 0
	}
	return working / all
}

func medianOps(seconds []Second) float64 {
	ops := make([]int64, len(seconds))
	for i, s := range seconds {
		ops[i] = s.Ops
	}
	slices.Sort(ops)
	return float64(ops[len(ops)/2])
}

// FindSlowestSecond returns the index of the first second with the fewest successful operations. The seconds
// are a result of [SecondCounter.Seconds] that is not nil.
func FindSlowestSecond(seconds []Second) (index int) {
	for i, s := range seconds {
		if !s.Draining && s.Ops < seconds[index].Ops {
			index = i
		}
	}
	return index
}
