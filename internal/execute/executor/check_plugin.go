package executor

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// CheckFeatures rejects a run if the run's plugin does not implement a protocol feature
// that the run needs. It does not start any node. `ports` is the number of ports that each
// node needs.
func CheckFeatures(p *experiment.Plan, ctx context.Context, r experiment.Run, plugin protocol.Description, nodes experiment.Provisioner, setup driver.Setup, ports int) error {
	if err := checkLogDir(r, plugin); err != nil {
		return err
	}
	if err := r.CheckLeader(ctx, plugin, nodes, setup, ports); err != nil {
		return err
	}
	if err := checkWrapping(p, ctx, r, plugin, nodes, setup, ports); err != nil {
		return err
	}
	return monitor.CheckProfile(plugin, setup)
}
