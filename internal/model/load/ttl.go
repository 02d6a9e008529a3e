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

func (p Phase) validateTTL() *Breach {
	return cmp.Or(
		rule(p.TTL == 0 || p.Has(sample.OpCreateLeased), "ttl", "`ttl` needs create-leased in the mix: add the operation, or remove the field"),
		rule(p.TTL == 0 || p.TTL >= time.Second, "ttl", "ttl: %v is below the minimum of 1s", p.TTL),
	)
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
