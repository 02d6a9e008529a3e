package load

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// ClientThreads returns the threads whose requests use the sessions of [Load.Clients], which they
// take in turn. Threads with `in-flight` keep the sessions that this field gives them.
func (l *Load) ClientThreads(threads int) (numbers []int) {
	if l.Clients == 0 {
		return nil
	}
	for _, m := range l.Members(threads) {
		if l.Of(m.Group).InFlight() > 1 {
			continue
		}
		for i := range m.Threads {
			numbers = append(numbers, m.First+i)
		}
	}
	if l.SerialSessions {
		return numbers[:min(len(numbers), l.Clients)]
	}
	return numbers
}

// DescribingClients returns the number of clients if results should name that number instead of the threads. That is
// so if the threads were derived from the load's rates. Otherwise it returns 0.
func (l *Load) DescribingClients(threads int) int {
	if !l.Pooled() || l.Pool > 0 && l.Pool != threads {
		return 0
	}
	return l.Clients
}

// ClientsWatch reports whether the watchers use the sessions of [Load.Clients]. A watcher renews a
// watch that a fault has ended, which a serial session cannot do during a thread's request.
func (l *Load) ClientsWatch() bool {
	renews := slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.Faulty })
	return l.Clients > 0 && (!l.SerialSessions || !renews)
}

// clientsBreach validates the field `clients`, and returns the first error, or nil.
func (l *Load) clientsBreach() *Breach {
	if l.Clients == 0 {
		return nil
	}
	ownsLease := slices.ContainsFunc(l.Ops(), sample.Op.Ephemeral) || slices.ContainsFunc(l.Ops(), sample.Op.Locks) || l.has(sample.OpBarrierEnter)
	return cmp.Or(
		within("clients", l.Clients, Limits.Watchers), // a client has one watch, so one bound serves both
		rule(max(l.Watchers(), l.LiveClients()) <= l.Clients, "clients",
			"a client has one watch and one ephemeral key: raise `clients`, or lower `watchers` and `live-clients`"),
		rule(len(l.Connections()) == 0 && !slices.ContainsFunc(l.Groups, Group.Aimed), "clients",
			"all groups share the sessions of `clients`: remove `connection` and `target`"),
		rule(!ownsLease, "clients", "ephemeral keys, locks, elections and barriers need the threads' own sessions: remove `clients`"),
	)
}
