package experiment

import (
	"fmt"
	"math"
	"runtime"
	"slices"
	"syscall"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/format"
)

// The file descriptors that a process needs in addition to those for the sessions.
const (
	generatorFiles = 32
	nodeFiles      = 160 // etcd reserves 150, and silently stops accepting connections
)

// openFileLimit returns the limit on open files that plugins and servers can reach.
func openFileLimit() int {
	var limit syscall.Rlimit
	err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit)
	if err != nil {
		return math.MaxInt32 // a run that exhausts the limit still fails with that cause
	}
	// Go has raised the soft limit to one below the hard limit, or as far as the system allows.
	return int(min(min(limit.Cur, math.MaxInt32-1)+1, limit.Max))
}

// CheckOpenFiles rejects a run for which a load generator or a node on this machine needs more
// file descriptors than it may open. The resulting errors would look like failures of the store.
// `deployed` says whether the plugin can deploy nodes.
func (p *Plan) CheckOpenFiles(run PlannedRun, deployed bool, g driver.Guarantees) error {
	return checkOpenFiles(openFileLimit(), p.Hosts, run, deployed, g)
}

func checkOpenFiles(limit int, hosts []string, run PlannedRun, deployed bool, g driver.Guarantees) error {
	l := run.Load
	connections := connectionsOf(l, run.Threads, g)
	who, need := "the load generator", 0
	files := connections + timersOf(l, run.Threads)
	if files > 0 && (len(hosts) == 0 || slices.Contains(hosts, Local)) {
		need = files/max(len(hosts), 1) + generatorFiles
		if l.LiveClients() > 0 {
			need += quota.SpareDescriptors
		}
	}
	if connections > 0 && deployed && len(run.Endpoints) == 0 && run.Here() {
		perNode := connections/servingNodes(run) + nodeFiles
		if perNode > need {
			who, need = "a node", perNode
		}
	}
	if need <= limit {
		return nil
	}
	clients := format.Count(run.Threads, "thread")
	if l.LiveClients() > 0 {
		clients += " and " + format.Count(l.LiveClients(), "live client")
	}
	return &Refused{fmt.Sprintf("workload %s on %s with %s: %s needs about %s open files, and the hard limit on this machine is %s (`ulimit -Hn`): "+
		"use fewer threads, watchers or clients, or raise that limit, which needs root",
		run.Workload, run.Store, clients, who, format.Integer(need), format.Integer(limit))}
}

// connectionsOf returns the connections of a load's threads, watchers and live clients, or 0 if the
// driver does not declare them.
func connectionsOf(l *load.Load, threads int, g driver.Guarantees) int {
	sessions := quota.Connections(driver.ConnectionLimit{}, l, threads, 1, 1)
	if g.SharedConnections > 0 {
		return min(sessions, g.SharedConnections)
	}
	further := quota.Connections(driver.ConnectionLimit{PerLease: g.LeaseConnections, PerWatch: g.WatchConnections}, l, threads, 1, 1) - sessions
	return sessions*max(g.Connections, 0) + further
}

// PeakConnections returns driver.Setup.PeakConnections for a run, and for the other runs that may reuse its cluster.
func (p *Plan) PeakConnections(run PlannedRun, g driver.Guarantees) int {
	each := driver.ConnectionLimit{PerLease: g.LeaseConnections, PerWatch: g.WatchConnections, Shared: g.SharedConnections}
	peak := quota.Connections(each, run.Load, run.Threads, 1, len(p.Hosts))
	for _, other := range p.Runs {
		if p.ReuseClusters && other.Load != nil && other.Deployment() == run.Deployment() {
			peak = max(peak, quota.Connections(each, other.Load, other.Threads, 1, len(p.Hosts)))
		}
	}
	return peak
}

// timersOf returns the number of threads that wait on a timer file descriptor.
func timersOf(l *load.Load, threads int) (timers int) {
	for _, m := range l.Members(threads) {
		if runtime.GOOS == "linux" && l.Of(m.Group).Sleeps() {
			timers += m.Threads
		}
	}
	return timers
}

// servingNodes returns the fewest nodes that share a run's connections. Client groups can target
// one node, and a failover can move all sessions to one.
func servingNodes(run PlannedRun) int {
	if run.HasFaults() || slices.ContainsFunc(run.Load.Groups, load.Group.Aimed) {
		return 1
	}
	return run.Nodes
}

// Local is the host name for the machine that runs benchctl.
const Local = "local"

// FirstRemoteHost returns the first remote load generator host, or "".
func (p *Plan) FirstRemoteHost() string {
	if i := slices.IndexFunc(p.Hosts, func(host string) bool { return host != Local }); i >= 0 {
		return p.Hosts[i]
	}
	return ""
}

// LoadIsLocal reports whether the load comes from one load generator on this machine.
func (p *Plan) LoadIsLocal() bool { return len(p.Hosts) <= 1 && p.FirstRemoteHost() == "" }
