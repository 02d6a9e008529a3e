package recovery

import "github.com/benchctl/benchctl/core/sample"

// In an open loop the time between two acknowledgements includes the wait for the next
// write to arrive. That wait says nothing about the store, so it is not an outage.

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
	t.failing = s.Status != sample.OK
	if t.failing {
		t.failed = end
	} else {
		t.since = end
	}
}
