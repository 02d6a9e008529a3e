package comparison

import (
	"cmp"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/jvmheap"
)

// This file derives the side effects of the nodes' placement from a run's setup, so older runs have them too.

// DefaultsToSerialGC reports whether the servers were JVMs that chose the serial collector because they had one core.
func (r *Run) DefaultsToSerialGC() bool {
	return cmp.Or(r.Setup.NodeCores, r.cores) == 1 && jvmheap.SerialOnOneCore(r.Setup, r.Guarantees)
}

// onLoopback reports whether some deployed nodes shared a host. Their packets then cross its loopback interface,
// whatever their address. The emulated network gives each node a host with Ethernet's MTU.
func (r *Run) onLoopback() bool {
	hosts := r.Setup.NodeHosts
	if r.Setup.External || len(hosts) > 0 && hosts[0] == selection.OnNetwork {
		return false
	}
	if r.bed == nil {
		return len(hosts) < r.Nodes
	}
	used := map[string]bool{}
	for _, node := range r.bed.Nodes {
		used[node.Host.Host] = true
	}
	return len(used) < len(r.bed.Nodes)
}
