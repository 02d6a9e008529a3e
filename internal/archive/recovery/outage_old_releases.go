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
	c := newTimeline(phase, faults)
	c.earlier = true
	c.twice = true
	return c.impacts(faults, events, all)
}

// OfCountingTwice computes fault impact as releases up to 0.14.0 did. They counted a lock and its unlock as two operations.
func OfCountingTwice(phase record.Phase, faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	c := newTimeline(phase, faults)
	c.twice = true
	return c.impacts(faults, events, all)
}

// noneDue is a step's due time if no write ended in that step or in any later step.
const noneDue = math.MaxInt64

// longestEarlier returns the longest time without an acknowledged write, starting at the step
// `from`.
func (s *window) longestEarlier(from int) gap {
	last := s.from + int64(from)*step
	longest := gap{from: last, to: last}
	last = max(last, s.dueFrom(from))
	until := func(at int64) {
		if at > last && at-last > longest.to-longest.from {
			longest = gap{from: last, to: at}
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

// noteDue records the intended start of a write, successful or not, in the step in which
// it ended.
func (s *window) noteDue(write *sample.Sample) {
	i := int(max(write.End()-s.from, 0) / step)
	for len(s.due) <= i {
		s.due = append(s.due, noneDue)
	}
	s.due[i] = min(s.due[i], write.Intended)
}

// spreadDue sets the due time of each step to the earliest intended start among the writes
// that ended in that step or later. An extra step at the end stands for all later windows.
func spreadDue(windows []*window) {
	earliest := int64(noneDue)
	for _, s := range slices.Backward(windows) {
		s.due = append(s.due, noneDue)
		for i := len(s.due) - 1; i >= 0; i-- {
			earliest = min(earliest, s.due[i])
			s.due[i] = earliest
		}
	}
}

// dueFrom returns the earliest intended start among the writes that ended in step i or
// later. In a closed loop a write is always due.
func (s *window) dueFrom(i int) int64 {
	if s.due == nil {
		return math.MinInt64
	}
	return s.due[min(i, len(s.due)-1)]
}
