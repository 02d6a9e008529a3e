package comparison

import (
	"cmp"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file derives the side effects of the nodes' placement from a run's setup, so older runs have them too.

// DefaultsToSerialGC reports whether the servers were JVMs that chose the serial collector because they had
// one core or little memory.
func (r *ComparedRun) DefaultsToSerialGC() bool {
	const minMemoryForG1 = 1792 << 20
	limits := hardware.ParseNodeLimits(r.Setup.NodeCPU, r.Setup.NodeMemory)
	oneCore := cmp.Or(r.Setup.NodeCores, r.cores) == 1 || limits.MilliCPU > 0 && limits.Cores() <= 1
	small := oneCore || limits.Memory > 0 && limits.Memory < minMemoryForG1
	return small && storeoption.SerialOnOneCore(r.Setup, r.Guarantees)
}

// hasOwnCPU reports whether each node was pinned to cores, or had a quota that the machine could grant.
func (r *ComparedRun) hasOwnCPU() bool {
	return r.Setup.NodeCores > 0 || r.Setup.NodeCPU != "" && r.Warned(warning.QuotasExceedCores.Code).Code == ""
}

// RanOutOfMemory reports whether a node was killed at its memory limit, or thrashed there until the run failed.
func (r *ComparedRun) RanOutOfMemory() bool { return warning.NodeOutOfMemory.IsIn(r.Run) }

// OnLoopback reports whether some deployed nodes shared a host. Their packets then cross its loopback interface,
// whatever their address. The emulated network gives each node a host with Ethernet's MTU.
func (r *ComparedRun) OnLoopback() bool {
	hosts := r.Setup.NodeHosts
	if r.Setup.External || len(hosts) > 0 && hosts[0] == selection.OnNetwork {
		return false
	}
	if r.Bed == nil {
		return len(hosts) < r.Nodes
	}
	used := map[string]bool{}
	for _, node := range r.Bed.Nodes {
		used[node.Host.Host] = true
	}
	return len(used) < len(r.Bed.Nodes)
}
