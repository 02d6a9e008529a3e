package load

import (
	"cmp"
	"time"
)

// Longest returns the maximum duration of a phase, or 0 if it has no time limit.
func (p Phase) Longest() time.Duration { return max(p.For, p.TimeLimit, p.UntilRecovered) }

func (p Phase) validateUntilRecovered() *Breach {
	if p.UntilRecovered == 0 {
		return nil
	}
	const field = "until-recovered"
	return cmp.Or(
		rule(p.For > 0 || !p.HoldsFault(), "faults", "a fault that lasts until the failover needs a phase with a duration (`for`)"),
		rule(p.For > 0 && (p.Faulty || len(p.Faults) > 0), field, "`until-recovered` needs `for` and `faults`"),
		rule(p.UntilRecovered >= p.For, field,
			"until-recovered: %v is the phase's longest duration, so it must be at least `for` (%v)", p.UntilRecovered, p.For),
		rule(p.RateTo == 0 && p.ActiveTo == 0, field, "a ramp needs a fixed duration: remove `until-recovered` or the ramp"),
		rule(!p.HasBarrier(), field, "all threads enter a barrier equally often: remove `until-recovered`"),
	)
}
