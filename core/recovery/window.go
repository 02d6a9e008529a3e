package recovery

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
)

// What it takes to tell when the rate is back after a fault, beside the time until it is.
const (
	Before = time.Second     // the shortest time ahead of the fault that has a rate
	After  = 3 * time.Second // for which the rate has to be back
)

const (
	step      = int64(10 * time.Millisecond) // in which operations are counted
	mostSteps = 1 << 23                      // which are 23 hours
	aSecond   = int(int64(time.Second) / step)
	lasting   = int(int64(After) / step) // steps in which the rate has to be back

	enough = 0.95 // of the rate before
	least  = 0.75 // of it, behind which no beginning of these steps may fall
)

// stretch is the time from an injection, or from the phase's begin, to the next one.
type stretch struct {
	from, to int64
	steps    []counts
	due      []int64 // by step, see spreadDue; nil in a closed loop

	firstAck        int64 // of a write that began in it
	threadOutage    int64
	failed, unknown int64

	before *stretch // the last one before that has a calm part
	outage gap
	back   int     // the step in which the rate was back; below 0: it was not
	rate   float64 // successful operations a second of the calm part
	quiet  gap     // the longest without an acknowledged write in the calm part

	reads         int64 // in the outage
	during, after stats.Histogram

	// Of changes that were acknowledged in it.
	missed int64           // that a watcher was never told of
	told   stats.Histogram // how long it took until one was
	usual  int64           // the longest such time in the calm part
}

// gap is between two moments.
type gap struct{ from, to int64 }

// counts are what ended within a step.
type counts struct {
	ops uint32 // that succeeded
	// When the first and the last write were acknowledged, in nanoseconds from the
	// step's begin and one more; 0: none was.
	first, last uint32
}

func (c *counts) acknowledge(at uint32) {
	at++
	if c.first == 0 || at < c.first {
		c.first = at
	}
	c.last = max(c.last, at)
}

// step is that in which a moment lies. What ended before the stretch is in the first.
func (s *stretch) step(at int64) *counts {
	i := int(max(at-s.from, 0) / step)
	if more := i + 1 - len(s.steps); more > 0 {
		s.steps = append(s.steps, make([]counts, more)...)
	}
	return &s.steps[i]
}

// fail counts an operation without success. Only a write may have had an effect that
// nobody was told of.
func (s *stretch) fail(of sample.Status, write bool) {
	switch of {
	case sample.Timeout, sample.Unavailable, sample.Other:
		if write {
			s.unknown++
			return
		}
	}
	s.failed++
}

// longest is the longest time from a step on in which no write was acknowledged.
func (s *stretch) longest(from int) gap {
	last := s.from + int64(from)*step
	longest := gap{last, last}
	last = max(last, s.dueFrom(from))
	until := func(at int64) {
		if at > last && at-last > longest.to-longest.from {
			longest = gap{last, at}
		}
	}
	for i := from; i < len(s.steps); i++ {
		if c := s.steps[i]; c.first > 0 {
			begin := s.from + int64(i)*step - 1
			until(begin + int64(c.first))
			last = max(begin+int64(c.last), s.dueFrom(i+1))
		}
	}
	until(s.to)
	return longest
}

// whole is how many steps have their whole time in the stretch.
func (s *stretch) whole() int { return int(min((s.to-s.from)/step, mostSteps)) }

// ops are the operations that succeeded in a step.
func (s *stretch) ops(i int) int64 {
	if i < len(s.steps) {
		return int64(s.steps[i].ops)
	}
	return 0
}

// succeeded are those from a step on, before another.
func (s *stretch) succeeded(from, to int) (ops int64) {
	for i := from; i < to; i++ {
		ops += s.ops(i)
	}
	return ops
}

// calm computes what is usual in the stretch, from a step on.
func (s *stretch) calm(from int) {
	s.quiet = s.longest(from)
	width := min(lasting, s.whole()-from)
	if width < int(int64(Before)/step) {
		return
	}
	sum := s.succeeded(from, from+width)
	sums := []int64{sum}
	for i := from; i+width < s.whole(); i++ {
		sum += s.ops(i+width) - s.ops(i)
		sums = append(sums, sum)
	}
	slices.Sort(sums)
	n := len(sums)
	s.rate = float64(sums[(n-1)/2]+sums[n/2]) / 2 / seconds(width)
}

func seconds(steps int) float64 { return float64(steps) / float64(aSecond) }

// whenBack is the first step from which on the rate is what it was before, or -1.
func (s *stretch) whenBack(before float64) int {
	if before == 0 || s.whole() < lasting {
		return -1
	}
	each := before / float64(aSecond) // step
	sum := s.succeeded(0, lasting)
	for i := 0; ; i++ {
		if float64(sum) >= enough*each*float64(lasting) && !s.behind(i, least*each) {
			return i
		}
		if i+lasting >= s.whole() {
			return -1
		}
		sum += s.ops(i+lasting) - s.ops(i)
	}
}

// behind reports whether operations from a step on ever fall behind so many each step.
func (s *stretch) behind(from int, each float64) bool {
	ops := int64(0)
	for n := range lasting {
		ops += s.ops(from + n)
		if float64(ops) < each*float64(n+1) {
			return true
		}
	}
	return false
}

// isBack reports whether the rate was back at a moment. In the first stretch it always is.
func (s *stretch) isBack(at int64) bool {
	return s.before == nil || s.back >= 0 && at >= s.from+int64(s.back)*step
}

// late are the changes that watchers were told of later than is usual.
func (s *stretch) late() (late int64) {
	usual := stats.Counted(s.before.usual)
	s.told.Each(func(low, _, n int64) {
		if low > usual {
			late += n
		}
	})
	return late
}

// lost are the operations that would have succeeded until the rate was back.
func (s *stretch) lost() float64 {
	until, lasted := s.back, seconds(s.back)
	if s.back < 0 {
		until, lasted = len(s.steps), time.Duration(s.to-s.from).Seconds()
	}
	return max(s.before.rate*lasted-float64(s.succeeded(0, until)), 0)
}
