package recovery

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
)

// Recovery can be measured only if the phase lasts this long before the fault and after
// the recovery.
const (
	Before = time.Second     // minimum length of the baseline period
	After  = 3 * time.Second // how long throughput must stay recovered
)

const (
	step      = int64(10 * time.Millisecond) // resolution at which operations are counted
	mostSteps = 1 << 23                      // 23 hours
	aSecond   = int(int64(time.Second) / step)
	lasting   = int(int64(After) / step) // the constant [After], in steps

	enough = 0.95 // fraction of the baseline rate that counts as recovered
	least  = 0.75 // fraction of the baseline rate that the running average must not fall below
)

// window is the period from an injection, or from the phase start, to the next injection.
// The "calm part" of a window is the time after recovery. The first window has no fault,
// so all of it is calm.
type window struct {
	from, to int64
	steps    []counts
	due      []int64 // by step, see spreadDue; only for OfEarlier in an open loop

	firstAck        int64 // first acknowledgement of a write that started in the window
	threadOutage    int64
	failed, unknown int64

	before *window // the baseline: the latest earlier window with a calm part
	outage gap
	back   int     // step at which throughput recovered; negative if it did not
	rate   float64 // successful operations per second in the calm part
	quiet  gap     // longest time without an acknowledged write in the calm part

	reads         int64 // successful reads during the outage
	during, after stats.Histogram

	// Watch events for changes acknowledged in the window.
	missed int64           // events never delivered
	told   stats.Histogram // delivery delays
	usual  int64           // longest delay in the calm part
}

// gap is a time without an acknowledged write.
type gap struct {
	from, to int64
	idle     int64 // the part in which no load was sent
	unended  bool  // the load ended first
}

func (g gap) length() int64 { return g.to - g.from - g.idle }

// counts summarizes the operations that ended in one step.
type counts struct {
	ops uint32 // successful operations
	// Times of the first and last acknowledged write, as 1 + nanoseconds since the start
	// of the step. 0 means there was none.
	first, last uint32
}

func (c *counts) acknowledge(at uint32) {
	at++
	if c.first == 0 || at < c.first {
		c.first = at
	}
	c.last = max(c.last, at)
}

// step returns the counts of the step that contains a time. Times before the window map to
// the first step.
func (s *window) step(at int64) *counts {
	i := int(max(at-s.from, 0) / step)
	if more := i + 1 - len(s.steps); more > 0 {
		s.steps = append(s.steps, make([]counts, more)...)
	}
	return &s.steps[i]
}

// fail counts a failed operation. Only a write can have an unknown outcome.
func (s *window) fail(of sample.Status, write bool) {
	switch of {
	case sample.Timeout, sample.Unavailable, sample.Other:
		if write {
			s.unknown++
			return
		}
	}
	s.failed++
}

// whole returns the number of complete steps in the window.
func (s *window) whole() int { return int(min((s.to-s.from)/step, mostSteps)) }

// ops returns the number of successful operations in step i.
func (s *window) ops(i int) int64 {
	if i < len(s.steps) {
		return int64(s.steps[i].ops)
	}
	return 0
}

// succeeded returns the number of successful operations in steps [from, to).
func (s *window) succeeded(from, to int) (ops int64) {
	for i := from; i < to; i++ {
		ops += s.ops(i)
	}
	return ops
}

// calm computes the baseline rate, starting at the step `from`.
func (s *window) calm(from int) {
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

// whenBack returns the step at which throughput recovered to the baseline rate, or -1.
func (s *window) whenBack(before float64) int {
	if before == 0 || s.whole() < lasting {
		return -1
	}
	each := before / float64(aSecond) // operations per step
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

// behind reports whether the running average, starting at the step `from`, ever falls
// below a rate of `each` operations per step.
func (s *window) behind(from int, each float64) bool {
	ops := int64(0)
	for n := range lasting {
		ops += s.ops(from + n)
		if float64(ops) < each*float64(n+1) {
			return true
		}
	}
	return false
}

// isBack reports whether throughput had recovered by the given time. It is always true in
// the first window.
func (s *window) isBack(at int64) bool {
	return s.before == nil || s.back >= 0 && at >= s.from+int64(s.back)*step
}

// late returns the number of watch events delivered more slowly than any in the baseline.
func (s *window) late() (late int64) {
	usual := stats.Counted(s.before.usual)
	s.told.Each(func(low, _, n int64) {
		if low > usual {
			late += n
		}
	})
	return late
}

// lost returns the shortfall in successful operations, relative to the baseline rate,
// until recovery or the end of the load.
func (s *window) lost(loadEnd int64) float64 {
	until, lasted := s.back, seconds(s.back)
	if s.back < 0 {
		until, lasted = len(s.steps), time.Duration(min(s.to, loadEnd)-s.from).Seconds()
	}
	return max(s.before.rate*lasted-float64(s.succeeded(0, until)), 0)
}
