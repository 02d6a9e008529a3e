package quota

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// ownConnections is what benchctl opens to one server in addition to the workload's sessions: for
// the heartbeat, the storage guard and the server metrics.
const ownConnections = 3

// SpareDescriptors is the number of file descriptors that a load generator with live clients leaves
// for reconnects and for checking the keys. Servers that inherit the same limit need about as many
// for their own files.
const SpareDescriptors = 200

// ConnectionLimit returns the limit that applies. `found` is nil if the driver knows none, and
// `given` is the user's limit or 0. It replaces an assumed limit, but not a lower published one.
func ConnectionLimit(found *driver.ConnectionLimit, given int) (limit driver.ConnectionLimit) {
	if found != nil {
		limit = *found
	}
	if given > 0 && (limit.Assumed || limit.Max <= 0 || given < limit.Max) {
		limit.Max = given
		limit.Assumed = false
		limit.Setting = "the limit that you gave"
	}
	return limit
}

// UsableConnections returns how many connections benchctl may open to one server. A quarter of
// the free ones is left to other clients.
func UsableConnections(limit driver.ConnectionLimit) int {
	return max(limit.Max-limit.InUse, 0) * 3 / 4
}

// Connections returns the most connections that a run needs of one server's limit. The run has the
// given numbers of endpoints and of load generator hosts.
func Connections(limit driver.ConnectionLimit, l *load.Load, threads, endpoints, hosts int) int {
	all := Sessions(l, threads)
	if limit.Shared > 0 {
		all = limit.Shared * max(hosts, 1)
	}
	all += l.LiveClients()*limit.PerLease + l.Watchers()*limit.PerWatch
	for _, m := range l.Members(threads) {
		ops := l.Of(m.Group).Ops()
		if takesLease(ops) {
			all += max(threadSessions(l, m), 1) * limit.PerLease
		}
		if needs(ops, sample.CapabilityAwait) {
			all += m.Threads * limit.PerWatch
		}
		if slices.ContainsFunc(ops, sample.Op.OpensSession) || slices.ContainsFunc(ops, sample.Op.Expires) { // each opens a second session
			all += m.Threads
		}
	}
	shares := 1
	if !limit.OneServer && !slices.ContainsFunc(l.Groups, load.Group.Aimed) {
		shares = max(endpoints, 1)
	}
	if limit.PerAddress {
		shares *= max(hosts, 1)
	}
	return (all+shares-1)/shares + ownConnections
}

// Sessions returns the number of sessions of a run's threads, watchers and live clients.
func Sessions(l *load.Load, threads int) int {
	sessions := len(l.Connections()) + max(l.Clients, l.LiveClients()) - len(l.ClientThreads(threads))
	for _, m := range l.Members(threads) {
		sessions += threadSessions(l, m)
		if m.Connection == "" && !l.ClientsWatch() {
			sessions += m.Watchers
		}
	}
	return sessions
}

// threadSessions returns the sessions that a group's threads need, without those of clients to use.
func threadSessions(l *load.Load, m load.Members) int {
	if m.Connection != "" {
		return 0
	}
	inFlight := l.Of(m.Group).InFlight()
	return (m.Threads + inFlight - 1) / inFlight
}

func takesLease(ops []sample.Op) bool {
	return needs(ops, sample.CapabilityCreateEphemeral) || needs(ops, sample.CapabilityEphemeralSequential)
}

func needs(ops []sample.Op, capability sample.Capability) bool {
	return slices.ContainsFunc(ops, func(op sample.Op) bool { return slices.Contains(op.Needs(), capability) })
}
