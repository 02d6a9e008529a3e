package executor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// A phase shows that no lease is lost, or that no read is stale, only if it exposed the store to
// everything that it planned. Otherwise a clean result has no value, and any other is a lower bound.

// shortfall says why a phase did not test a metric in full. The zero value means that it did.
type shortfall struct {
	reason string // a code
	detail string // the cause and the remedy
}

func (s shortfall) exists() bool { return s.reason != "" }

func (s shortfall) asWarning(kind *warning.Kind, metric string) record.Warning {
	return kind.New(warning.String("metric", metric), warning.String("reason", s.reason), warning.Detail(s.detail))
}

// injection is an occurrence of a planned fault that is over.
type injection struct {
	record.Fault
	planned load.PlannedFault
}

// skippedFault finds a planned fault that was never injected.
func skippedFault(planned []load.PlannedFault, injected []injection) shortfall {
	for _, fault := range planned {
		if !slices.ContainsFunc(injected, func(i injection) bool { return i.planned == fault }) {
			return shortfall{"no-fault", fmt.Sprintf("%s was not injected, so schedule it within the phase, on nodes that have no other fault", fault)}
		}
	}
	return shortfall{}
}

// shortFault finds a planned fault that never lasted as long as a lease. A maintenance operation has no
// duration to choose, so it only needs that much time before the end of the phase.
func shortFault(planned []load.PlannedFault, injected []injection, lease, phaseEnd time.Duration) shortfall {
	for _, fault := range planned {
		needs, _ := fault.Do.Needs()
		var lasted, remained time.Duration
		for _, i := range injected {
			if i.planned == fault {
				lasted, remained = max(lasted, i.Lifted-i.Injected), max(remained, phaseEnd-i.Injected)
			}
		}
		switch {
		case lasted < lease && needs.Time != load.No:
			return shortfall{"short-fault", fmt.Sprintf("%s lasted %s, too short to end a lease of %s, "+
				"so lengthen the fault and its phase, or lower the option session-timeout",
				fault.Do, format.Duration(lasted), format.Duration(lease))}
		case remained < lease:
			return shortfall{"short-phase", fmt.Sprintf("the phase ended %s after %s, too soon for a lease of %s to end, so lengthen the phase",
				format.Duration(remained), fault.Do, format.Duration(lease))}
		}
	}
	return shortfall{}
}

// readerPlacement says which nodes the threads of a run connect to.
type readerPlacement struct {
	load    *load.Load // with its leader, if that is known
	target  load.Aim   // of the groups that have none
	threads int
	nodes   []string // those that have an endpoint, in the order that the load generator got
	members int      // of an existing cluster; 0 if unknown
	shared  int      // the connections that all sessions share, if above 0
}

// unreadNodes finds nodes whose reads a phase should have checked: all that its readers are meant to
// use, and the followers that it injected a fault into.
func (p readerPlacement) unreadNodes(phase load.Phase, injected []injection) shortfall {
	if p.members > len(p.nodes) {
		return shortfall{"unread-nodes", fmt.Sprintf("the readers could reach only %d of the cluster's %d members, so give an endpoint for each member",
			len(p.nodes), p.members)}
	}
	if len(p.nodes) < 2 {
		return shortfall{}
	}
	read, wanted := map[string]bool{}, map[string]bool{}
	for _, group := range p.load.Members(p.threads) {
		if own, _ := phase.Of(group.Name); !own.Has(sample.OpGet) {
			continue
		}
		nodes := p.nodesOf(group.Target)
		for _, node := range nodes {
			wanted[node] = true
		}
		for _, number := range p.sessionsOf(group) {
			read[nodes[number%len(nodes)]] = true
		}
	}
	for _, i := range injected {
		for _, node := range i.Nodes {
			wanted[node] = wanted[node] || slices.Contains(p.nodesOf(load.AimFollowers), node)
		}
	}
	unread := moreslices.Filter(p.nodes, func(node string) bool { return !read[node] && wanted[node] })
	if len(unread) == 0 {
		return shortfall{}
	}
	return shortfall{"unread-nodes", fmt.Sprintf("no reader was connected to %s, so use at least %d readers, "+
		"with their own connections and without a `target`", strings.Join(unread, ", "), len(p.nodes))}
}

// nodesOf returns the nodes to which the load generator assigns the sessions of a group in turn.
func (p readerPlacement) nodesOf(target load.Aim) []string {
	leader := max(p.load.Leader-1, 0)
	if target == "" || target == load.AimAny {
		target = p.target
	}
	switch target {
	case load.AimLeader:
		return p.nodes[leader : leader+1]
	case load.AimFollowers:
		return slices.Concat(p.nodes[leader+1:], p.nodes[:leader])
	}
	return slices.Concat(p.nodes[leader:], p.nodes[:leader])
}

// sessionsOf returns the numbers that select the nodes of a group's sessions.
func (p readerPlacement) sessionsOf(group load.Members) (numbers []int) {
	inFlight := p.load.Of(group.Group).InFlight()
	first, sessions := group.First, (group.Threads+inFlight-1)/inFlight
	if group.Connection != "" {
		first, sessions = slices.Index(p.load.Connections(), group.Connection), 1
	}
	onClients := p.load.ClientThreads(p.threads)
	for i := range sessions {
		number := first + i
		if rank, found := slices.BinarySearch(onClients, number); found {
			number = rank % p.load.Clients
		}
		if p.shared > 0 {
			number %= p.shared
		}
		numbers = append(numbers, number)
	}
	return numbers
}
