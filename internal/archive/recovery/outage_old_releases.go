package recovery

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// OfEarlier computes fault impact as releases up to 0.7.0 did, so that their archives can be verified.
// They counted time without load as an outage, such as the wait for the last requests of a phase.
func OfEarlier(phase record.Phase, faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	t := newTimeline(phase, faults)
	t.earlier = true
	t.twice = true
	return t.impacts(faults, events, all)
}

// OfCountingTwice computes fault impact as releases up to 0.14.0 did. They counted a lock and its unlock as two operations.
func OfCountingTwice(phase record.Phase, faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	t := newTimeline(phase, faults)
	t.twice = true
	return t.impacts(faults, events, all)
}

// noneDue is a step's due time if no write ended in that step or in any later step.
const noneDue = math.MaxInt64

// longestEarlier returns the longest time without an acknowledged write, starting at the step
// `from`.
func (w *window) longestEarlier(from int) gap {
	last := w.from + int64(from)*step
	longest := gap{from: last, to: last}
	last = max(last, w.dueFrom(from))
	until := func(at int64) {
		if at > last && at-last > longest.to-longest.from {
			longest = gap{from: last, to: at}
		}
	}
	for i := from; i < len(w.steps); i++ {
		if c := w.steps[i]; c.first > 0 {
			begin := w.from + int64(i)*step - 1
			until(begin + int64(c.first))
			last = max(begin+int64(c.last), w.dueFrom(i+1))
		}
	}
	until(w.to)
	return longest
}

// noteDue records the intended start of a write, successful or not, in the step in which
// it ended.
func (w *window) noteDue(write *sample.Sample) {
	i := int(max(write.End()-w.from, 0) / step)
	for len(w.due) <= i {
		w.due = append(w.due, noneDue)
	}
	w.due[i] = min(w.due[i], write.Intended)
}

// spreadDue sets the due time of each step to the earliest intended start among the writes
// that ended in that step or later. An extra step at the end stands for all later windows.
func spreadDue(windows []*window) {
	earliest := int64(noneDue)
	for _, w := range slices.Backward(windows) {
		w.due = append(w.due, noneDue)
		for i := len(w.due) - 1; i >= 0; i-- {
			earliest = min(earliest, w.due[i])
			w.due[i] = earliest
		}
	}
}

// dueFrom returns the earliest intended start among the writes that ended in step i or
// later. In a closed loop a write is always due.
func (w *window) dueFrom(i int) int64 {
	if w.due == nil {
		return math.MinInt64
	}
	return w.due[min(i, len(w.due)-1)]
}
