package executor

import (
	"context"
	"fmt"
	"os"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/hardware"
)

// pinGenerator moves a run's load generator to the cores that the nodes leave.
func (r *running) pinGenerator(ctx context.Context) error {
	if r.run.NodeCores == 0 {
		return nil
	}
	cores, err := hardware.DivideCores(r.execution.deployments.maxNodes, r.run.NodeCores, machine.CPUQuota())
	if err != nil {
		return err
	}
	r.used.generatorCores = float64(cores.Spare())
	for _, pid := range r.deployment.plugin.Identity.PIDs {
		p, err := r.deployment.pluginHost().Start(ctx, host.Command{Args: cores.MoveToSpare(pid), Dir: os.TempDir()})
		if err != nil {
			return err
		}
		<-p.Ended()
		if p.How() != "exit status 0" {
			return fmt.Errorf("pin the load generator to its cores: taskset ended with %s", p.How())
		}
	}
	return nil
}
