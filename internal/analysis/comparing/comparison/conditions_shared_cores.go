package comparison

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// DeployedHere reports whether the nodes and the load generator ran on benchctl's machine.
func (r *ComparedRun) DeployedHere() bool { return r.nodesHere() && len(r.Setup.Hosts) == 0 }

// nodesHere reports whether benchctl started the nodes on its own machine.
func (r *ComparedRun) nodesHere() bool {
	hosts := r.Setup.NodeHosts
	return r.Origin == nil && !r.Setup.External && (len(hosts) == 0 || hosts[0] == selection.OnNetwork)
}

// Writes reports whether any operation of the workload writes.
func (w *Workload) Writes() bool {
	return slices.ContainsFunc(sample.Ops(), func(op sample.Op) bool {
		return op.Writes() && slices.ContainsFunc(w.Parts, func(p Part) bool { return p.Op == op.String() })
	})
}

// SharedCores returns the cores of the machine on which benchctl started all nodes of all runs. It
// returns 0 if some nodes ran elsewhere or on cores of their own, if all had quotas that fit, or if the machine is unknown.
func SharedCores(runs []*ComparedRun) int {
	elsewhere := func(r *ComparedRun) bool {
		return !r.DeployedHere() || r.Setup.NodeCores > 0 || r.cores != runs[0].cores
	}
	shares := func(r *ComparedRun) bool { return !r.hasOwnCPU() }
	if !slices.ContainsFunc(runs, shares) || slices.ContainsFunc(runs, elsewhere) {
		return 0
	}
	return runs[0].cores
}

// usableCores returns a machine's cores, or fewer if benchctl had a CPU limit.
func usableCores(e record.Environment) int {
	if e.CPULimit > 0 {
		return min(e.Cores, int(math.Ceil(e.CPULimit)))
	}
	return e.Cores
}
