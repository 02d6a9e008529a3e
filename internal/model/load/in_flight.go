package load

import (
	"cmp"
	"slices"
)

// SessionsBreach validates `in-flight` and `connection` across the phases, and returns the first error, or nil.
func (l *Load) SessionsBreach() *Breach {
	for _, own := range l.Each() {
		n := own.InFlight()
		for _, p := range own.Phases {
			if broken := cmp.Or(
				rule(p.InFlight == 0 || p.InFlight == n, "in-flight",
					"phase %s has `in-flight: %d` and another phase has %d, but sessions last for the whole run: set it once", p.Name, p.InFlight, n),
				rule(n == 1 || !p.Native || !p.HasLocks(), "in-flight",
					"phase %s has native locks or elections, which need one session per thread: remove `in-flight` or `native`", p.Name),
			); broken != nil {
				return broken
			}
		}
	}
	return cmp.Or(l.connectionsBreach(), l.clientsBreach())
}

// InFlight returns how many consecutive threads share a session. The load must have no
// groups.
func (l *Load) InFlight() int {
	n := 1
	for _, p := range l.Phases {
		n = max(n, p.InFlight)
	}
	return n
}

// SharesSessions reports whether any session has several requests in flight.
func (l *Load) SharesSessions() bool {
	return slices.ContainsFunc(l.Each(), func(own *Load) bool { return own.InFlight() > 1 })
}
