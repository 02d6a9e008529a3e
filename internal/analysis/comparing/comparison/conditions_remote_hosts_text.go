package comparison

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file describes the machines of runs with remote hosts.

// remoteMachines holds the machines of some remote runs. A time is the median of the runs, or 0 if unknown.
type remoteMachines struct {
	nodes, load []testbed.Process
	maxHosts    int  // of the nodes of one run
	shared      bool // some load generator was on a node's machine

	nodeDistance, loadDistance time.Duration
}

func remoteMachinesOf(runs []*ComparedRun) (m remoteMachines) {
	for _, r := range OnePerConfiguration(runs) {
		m.nodes = append(m.nodes, r.Bed.Nodes...)
		m.load = append(m.load, r.Bed.Load...)
		m.maxHosts = max(m.maxHosts, len(r.Bed.NodesPerMachine()))
		for _, load := range r.Bed.Load {
			m.shared = m.shared || slices.ContainsFunc(r.Bed.Nodes, func(node testbed.Process) bool { return node.Machine() == load.Machine() })
		}
	}
	m.nodeDistance = time.Duration(MedianOf(runs, func(r *ComparedRun) float64 { return float64(r.Bed.NodeDistance()) }))
	m.loadDistance = time.Duration(MedianOf(runs, func(r *ComparedRun) float64 { return float64(r.LoadDistance(r.evidence)) }))
	return m
}

func labelledTime(label string, d time.Duration) string {
	if d > 0 {
		return label + " " + format.Duration(d)
	}
	return ""
}

// RemoteMachines briefly describes the machines of the nodes and of the load, with their disks and
// round-trip times. It returns "" if no run is known to have used a remote host.
func (w *Workload) RemoteMachines() string { return DescribeRemoteMachines(w.Runs) }

// DescribeRemoteMachines describes in one line the remote hosts on which the runs had their nodes and their load.
func DescribeRemoteMachines(runs []*ComparedRun) string {
	remote := moreslices.Filter(runs, func(r *ComparedRun) bool { return r.Bed != nil })
	m := remoteMachinesOf(remote)
	var parts []string
	if len(m.nodes) > 0 {
		facts := format.JoinNames(testbed.Summarize(m.nodes), describeFsyncs(remote), labelledTime("RTT", m.nodeDistance))
		parts = append(parts, "nodes on "+format.Count(m.maxHosts, "host")+" ("+facts+")")
	}
	if len(m.load) > 0 {
		machine := testbed.Summarize(m.load)
		if len(m.nodes) > 0 && machine == testbed.Summarize(m.nodes) {
			machine = "the same type"
		}
		where := "load host"
		if m.shared {
			where = "load on a node's host"
		}
		parts = append(parts, where+" ("+format.JoinNames(machine, labelledTime("RTT", m.loadDistance))+")")
	}
	if len(remote) > 0 && len(remote) < len(runs) {
		parts = append(parts, "some runs on other machines")
	}
	return strings.Join(parts, ", ")
}

// remoteNote describes one test bed in full. `disks` continues the clause on the nodes.
func remoteNote(runs []*ComparedRun, disks string) string {
	m := remoteMachinesOf(runs)
	load := "load from " + testbed.List(m.load) + labelledTime("; a round trip from there to the nearest node takes", m.loadDistance)
	if len(m.nodes) == 0 {
		return load
	}
	return "nodes on " + testbed.List(m.nodes) + disks + labelledTime("; a round trip between nodes takes up to", m.nodeDistance) + "; " + load
}
