package recovery

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
)

const (
	step     = int64(10 * time.Millisecond) // resolution at which operations are counted
	maxSteps = 1 << 23                      // 23 hours
	aSecond  = int(int64(time.Second) / step)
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
func (w *window) step(at int64) *counts {
	i := int(max(at-w.from, 0) / step)
	if more := i + 1 - len(w.steps); more > 0 {
		w.steps = append(w.steps, make([]counts, more)...)
	}
	return &w.steps[i]
}

// whole returns the number of complete steps in the window.
func (w *window) whole() int { return int(min((w.to-w.from)/step, maxSteps)) }

// ops returns the number of successful operations in step i.
func (w *window) ops(i int) int64 {
	if i < len(w.steps) {
		return int64(w.steps[i].ops)
	}
	return 0
}

// succeeded returns the number of successful operations in steps [from, to).
func (w *window) succeeded(from, to int) (ops int64) {
	for i := from; i < to; i++ {
		ops += w.ops(i)
	}
	return ops
}

func seconds(steps int) float64 { return float64(steps) / float64(aSecond) }
