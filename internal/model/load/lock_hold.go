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
