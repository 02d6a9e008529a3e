package load

import (
	"cmp"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

func (p Phase) validateHold() *Breach {
	return cmp.Or(
		rule(p.HoldFor >= 0, "hold", "hold: %v is negative", p.HoldFor),
		rule(p.HoldFor == 0 || p.Has(sample.OpLock, sample.OpElection), "hold",
			"`hold` needs lock or election in the mix: add the operation, or remove the field"),
	)
}

// LongestHold returns the longest time for which a thread of the phase keeps a lock or a leadership.
func (p Phase) LongestHold() time.Duration {
	longest := p.HoldFor
	for _, own := range p.Groups {
		longest = max(longest, own.HoldFor)
	}
	return longest
}

// QueuedHolds returns how long the holds of a phase can keep a waiter from its lock or leadership: one hold of
// every thread, because all of them may be ahead in the queue.
func (l *Load) QueuedHolds(phase Phase, threads int) time.Duration {
	const limit = 100 * 365 * 24 * time.Hour // leaves room to add timeouts without an overflow
	var holds float64
	for _, group := range l.Members(threads) {
		own, _ := phase.Of(group.Name)
		holds += float64(group.Threads) * float64(own.HoldFor)
	}
	return time.Duration(min(holds, float64(limit)))
}
