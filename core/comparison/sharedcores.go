package comparison

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/record"
)

// sharedCores returns the cores of the machine on which benchctl started all nodes of all runs. It
// returns 0 if some nodes ran elsewhere or on cores of their own, if all had quotas that fit, or if the machine is unknown.
func sharedCores(runs []*Run) int {
	elsewhere := func(r *Run) bool {
		return !r.deployedHere() || r.Setup.NodeCores > 0 || r.cores != runs[0].cores
	}
	shares := func(r *Run) bool { return !r.hasOwnCPU() }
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
