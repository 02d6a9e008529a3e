package recovery

import (
	"math"

	"github.com/benchctl/benchctl/core/sample"
)

// In an open loop the time between two acknowledgements includes the wait for the next
// write to arrive. That wait says nothing about the store, so it is not an outage.

// noneDue is a step's due time if no write ended in that step or in any later step.
const noneDue = math.MaxInt64

// write updates the thread's outage with its next write in an open loop. An outage starts
// when a write is due, continues through failed writes, and ends with an acknowledgement.
// The idle time before the successful write does not count.
func (t *thread) write(s *sample.Sample, windows []*window) {
	switch {
	case !t.failing:
		t.since = max(t.since, s.Intended)
	case s.Status != sample.OK || s.Intended <= t.failed:
	case t.failed < windows[t.in].from: // the failures belong to an earlier fault
		t.since = s.Intended
	default:
		t.since += s.Intended - t.failed
	}
	end := s.End()
	for i := t.in; i >= 0; i-- {
		in := windows[i]
		t.outages[i] = max(t.outages[i], min(end, in.to)-max(t.since, in.from))
		if in.from <= t.since {
			break
		}
	}
	if t.failing = s.Status != sample.OK; t.failing {
		t.failed = end
	} else {
		t.since = end
	}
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
	for n := len(windows) - 1; n >= 0; n-- {
		s := windows[n]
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
