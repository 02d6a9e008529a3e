package load

import (
	"cmp"
	"slices"
	"time"
)

// FailoverLimit is how long benchctl waits for a store to fail over, unless the user asks for more.
const FailoverLimit = 30 * time.Second

// RecoveryWatch is how long the phase of a held fault goes on once the requests that hung during the
// outage have timed out. That is long enough to see whether throughput has recovered.
const RecoveryWatch = 4 * time.Second

// Hold makes the phase wait for the failover after its held fault, which lasts until the phase has ended.
// Undoing the fault sooner would release the clients that wait for its nodes, and so decide their results.
func (p *Phase) Hold() {
	for i, f := range p.Faults {
		if f.Held {
			p.Failover = true
			p.UntilRecovered = max(p.For, f.At+f.For)
			p.Faults[i].For = p.UntilRecovered - f.At
		}
	}
}

// HoldsFault reports whether the phase has a fault with [PlannedFault.Held].
func (p Phase) HoldsFault() bool {
	return slices.ContainsFunc(p.Faults, func(f PlannedFault) bool { return f.Held })
}

// SizesFailover reports whether the phase is the failover of a sizing. Its paused leader stands for
// a machine without power, and clients of the store's own library take part.
func (p Phase) SizesFailover() bool { return p.Failover && !p.HoldsFault() }

// EndsWithFaults reports whether the phase ends too soon after its faults to see throughput recover.
func (p Phase) EndsWithFaults() bool { return p.UntilRecovered > 0 && !p.HoldsFault() }

func (f PlannedFault) validateHeld(p Phase) *Breach {
	if !f.Held {
		return nil
	}
	const subject = "a fault that lasts until the failover"
	return cmp.Or(
		rule(f.Every == 0, "for", "%s cannot repeat: use `at`, or give it a duration", subject),
		rule(f.To != ToMajority && f.To != ToAll, "for", "%s must spare a majority: target fewer nodes, or give it a duration", subject),
		rule(p.RateTo == 0 && p.ActiveTo == 0 && !p.HasBarrier(), "for",
			"%s prolongs its phase, which a ramp or a barrier does not allow: give it a duration", subject),
	)
}
