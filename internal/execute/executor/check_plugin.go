package executor

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// checkProfile rejects a run that asks for profiles if no driver could provide them. The
// driver makes its own check when it prepares the setup.
func checkProfile(plugin protocol.Description, setup driver.Setup) error {
	switch {
	case len(setup.Profile) == 0:
		return nil
	case setup.External:
		return &experiment.Refused{Reason: fmt.Sprintf("cannot profile an existing %s cluster: only nodes that benchctl deploys can be profiled", plugin.Name)}
	case !plugin.Profiles:
		return &experiment.Refused{Reason: fmt.Sprintf("cannot profile %s: its plugin does not support profiles", plugin.Name)}
	}
	return nil
}

// CheckFeatures rejects a run if the run's plugin does not implement a protocol feature
// that the run needs. It does not start any node. `ports` is the number of ports that each
// node needs.
func CheckFeatures(
	ctx context.Context,
	p *experiment.Plan,
	r experiment.PlannedRun,
	plugin protocol.Description,
	nodes Provisioner,
	setup driver.Setup,
	ports int,
) error {
	if err := checkLogDir(r, plugin); err != nil {
		return err
	}
	if err := checkLeader(ctx, r, plugin, nodes, setup, ports); err != nil {
		return err
	}
	if err := checkWrapping(ctx, p, r, plugin, nodes, setup, ports); err != nil {
		return err
	}
	return checkProfile(plugin, setup)
}

// checkLeader rejects a run or client group that targets specific nodes if the cluster's leader
// cannot be identified. It does not start any node.
func checkLeader(ctx context.Context, r experiment.PlannedRun, plugin protocol.Description, nodes Provisioner, setup driver.Setup, ports int) error {
	const why = "cannot identify its leader"
	if r.RefuseTarget(why) == nil { // no client targets specific nodes
		return nil
	}
	finds := plugin.FindsLeader
	if !setup.External && plugin.Has(driver.CapabilityProvision) {
		described, err := DescribeNodes(ctx, nodes, setup, ports, false)
		if err != nil {
			return err
		}
		finds = findsLeader(described, plugin)
	}
	if finds {
		return nil
	}
	return r.RefuseTarget(why)
}

// DescribeNodes returns the nodes of a setup without starting them. `disks` gives them fault-injecting disks.
func DescribeNodes(ctx context.Context, nodes Provisioner, setup driver.Setup, ports int, disks bool) ([]driver.Node, error) {
	return node.Describe(ctx, node.Deployment{
		Dir: os.TempDir(), Name: "described", Setup: setup, Ports: ports, Provision: nodes.Provision, Inside: nodes, Disks: disks,
	})
}

// findsLeader reports whether a plugin can identify the leader of nodes that benchctl deploys.
func findsLeader(nodes []driver.Node, plugin protocol.Description) bool {
	return plugin.FindsLeader || !slices.ContainsFunc(nodes, func(n driver.Node) bool { return n.Leads.Address == "" })
}
