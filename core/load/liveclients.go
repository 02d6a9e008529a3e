package load

import "cmp"

// LiveClientsLimit bounds the live clients of a phase.
var LiveClientsLimit = Span[int64]{0, 1_000_000}

// LiveClients returns the most live clients that any phase has.
func (l *Load) LiveClients() (most int) {
	for _, p := range l.Phases {
		most = max(most, p.LiveClients)
	}
	return most
}

// validateLiveClients checks the field `live-clients`.
func (p Phase) validateLiveClients() *Breach {
	return cmp.Or(
		within("live-clients", p.LiveClients, LiveClientsLimit),
		rule(p.LiveClients == 0 || p.Until == nil, "live-clients", "a rate search overloads the store on purpose, which would end the sessions of `live-clients`: remove `until` or `live-clients`"),
	)
}
