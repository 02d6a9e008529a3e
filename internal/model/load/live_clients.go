package load

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// LiveClients returns the most live clients that any phase has.
func (l *Load) LiveClients() (clients int) {
	for _, p := range l.Phases {
		clients = max(clients, p.LiveClients)
	}
	return clients
}

// HoldsLeases reports whether lost leases are counted after the phase. Those are the leases of its
// live clients or, if it has faults and no live clients, of threads that use ephemeral keys.
func (p Phase) HoldsLeases() bool {
	return p.LiveClients > 0 || p.Faulty && slices.ContainsFunc(p.Mix, func(s Share) bool {
		return s.Op.Ephemeral() || s.Op == sample.OpLock || s.Op == sample.OpElection || s.Op == sample.OpBarrierEnter
	})
}

func (p Phase) validateLiveClients() *Breach {
	return cmp.Or(
		within("live-clients", p.LiveClients, LiveClientsLimit),
		rule(p.LiveClients == 0 || p.Until == nil, "live-clients",
			"a rate search overloads the store on purpose, which would end the sessions of `live-clients`: remove `until` or `live-clients`"),
	)
}

// LiveClientsLimit bounds the live clients of a phase.
var LiveClientsLimit = Span[int64]{0, 1_000_000}
