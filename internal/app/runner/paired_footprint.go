package runner

import (
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// fitRounds adapts the paired rounds of a new, checked plan to its plugins and this machine.
func (j *Job) fitRounds() error {
	fallbacks, err := j.Plan.FitRounds(machine.Memory(), func(run experiment.PlannedRun) experiment.Footprint {
		g := j.declared[run.Deployment()].guarantees
		bytes := max(storedBytes(run.Load, run.Threads), heapBytes(run, g.Heap))
		return experiment.Footprint{Embedded: g.Connections == 0 && g.SharedConnections == 0, Bytes: bytes}
	})
	if err != nil {
		return usererr.MarkUsage(err)
	}
	for _, line := range fallbacks {
		j.runner.warn(line)
	}
	j.Runs = j.Plan.Runs
	return nil
}
