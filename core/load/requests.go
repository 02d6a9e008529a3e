package load

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// DefaultTTL is the default lifetime of leased keys. Kubernetes uses the same lifetime for
// its events.
const DefaultTTL = time.Hour

// minCompactEvery keeps scheduled compaction from becoming a busy loop.
const minCompactEvery = 10 * time.Millisecond

// Has reports whether the phase's mix has any of the operations.
func (p Phase) Has(ops ...sample.Op) bool {
	return slices.ContainsFunc(p.Mix, func(s Share) bool { return slices.Contains(ops, s.Op) })
}

func (l *Load) has(ops ...sample.Op) bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.Has(ops...) })
}

// validateRequests checks the request settings of a phase that has no groups.
func (p Phase) validateRequests() *Breach {
	ranges := p.Has(sample.OpRange)
	return cmp.Or(
		within("limit", p.Limit, Limits.Count),
		within("page-size", p.PageSize, Limits.Count),
		within("in-flight", p.InFlight, InFlightLimit),
		rule(ranges || p.Limit == 0, "limit", "`limit` needs range in the mix: add the operation, or remove the field"),
		rule(ranges || p.PageSize == 0, "page-size", "`page-size` needs range in the mix: add the operation, or remove the field"),
		rule(p.TTL == 0 || p.Has(sample.OpCreateLeased), "ttl", "`ttl` needs create-leased in the mix: add the operation, or remove the field"),
		rule(p.TTL == 0 || p.TTL >= time.Second, "ttl", "ttl: %v is below the minimum of 1s", p.TTL),
		rule(p.CompactEvery == 0 || p.CompactEvery >= minCompactEvery, "compact-every",
			"compact-every: %v is below the minimum of %v", p.CompactEvery, minCompactEvery),
	)
}

// SessionsBreach validates `in-flight` and `connection` across the phases, and returns the first error, or nil.
func (l *Load) SessionsBreach() *Breach {
	for _, own := range l.Each() {
		n := own.InFlight()
		for _, p := range own.Phases {
			if broken := cmp.Or(
				rule(p.InFlight == 0 || p.InFlight == n, "in-flight",
					"phase %s has `in-flight: %d` and another phase has %d, but sessions last for the whole run: set it once", p.Name, p.InFlight, n),
				rule(n == 1 || !p.Native || !p.Has(sample.OpLock, sample.OpElection), "in-flight",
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

// Compacts reports whether any phase compacts the store's history on a schedule.
func (l *Load) Compacts() bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.CompactEvery > 0 })
}

// Versioned reports whether the load's threads remember the versions of the keys that they
// write, as kube-apiserver does.
func (l *Load) Versioned() bool {
	return l.has(sample.OpUpdate, sample.OpConditionalDelete, sample.OpCreateLeased)
}

// ShortestTTL returns the shortest lifetime of the load's leased keys, or 0 if it has none.
func (l *Load) ShortestTTL() (shortest time.Duration) {
	for _, phase := range l.Phases {
		for _, own := range phase.Each() {
			if ttl := cmp.Or(own.TTL, DefaultTTL); own.Has(sample.OpCreateLeased) && (shortest == 0 || ttl < shortest) {
				shortest = ttl
			}
		}
	}
	return shortest
}

// LeasesAmong reports whether any thread creates leased keys among a group's shared keys.
func (l *Load) LeasesAmong(g Group) bool {
	return slices.ContainsFunc(l.Members(1), func(m Members) bool { return m.Shares(g) && l.Of(m.Group).has(sample.OpCreateLeased) })
}
