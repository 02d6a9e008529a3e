package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// CheckFaults rejects a run whose faults cannot be injected into the nodes of its setup.
// It does not start any node. `ports` is the number of ports that each node needs.
func CheckFaults(ctx context.Context, r experiment.PlannedRun, plugin protocol.Description, nodes Provisioner, setup driver.Setup, ports int) error {
	var described []driver.Node
	describe := func() (err error) {
		if described == nil && !setup.External && plugin.Has(driver.CapabilityProvision) {
			described, err = DescribeNodes(ctx, nodes, setup, ports, r.NeedsDisks())
			if errors.Is(err, node.ErrNoDisks) {
				return &experiment.Refused{Reason: fmt.Sprintf("%s needs fault-injecting disks: %v", r, err)}
			}
		}
		return err
	}
	if r.Networked() {
		if err := describe(); err != nil {
			return err
		}
		for _, n := range described {
			if lacks := lacksFor(lacksHost, n, plugin); lacks != "" {
				return &experiment.Refused{Reason: fmt.Sprintf("%s cannot run on an emulated network: %s: %s", r.Where(), n.Name, lacks)}
			}
		}
	}
	for _, phase := range r.Load.Phases {
		for _, f := range phase.Faults {
			why := whyNotInjectable(r, f, plugin, setup)
			if why == "" {
				if err := describe(); err != nil {
					return err
				}
				why = whyNotOnNodes(f, described, plugin, `: use the target "any" or a node number`)
			}
			if why != "" {
				return &experiment.Refused{Reason: fmt.Sprintf("cannot inject %s into %s: %s", f, r.Where(), why)}
			}
		}
	}
	return nil
}

// whyNotInjectable returns why a fault cannot be injected into a setup, however the nodes are
// provisioned. It returns "" if there is no such reason.
func whyNotInjectable(r experiment.PlannedRun, f load.PlannedFault, plugin protocol.Description, setup driver.Setup) string {
	needs, _ := f.Do.Needs()
	operator := faultHandlers[f.Do].operator
	needsDeployedNodes := !operator || faultHandlers[f.Do].takesDown
	switch {
	case operator && !plugin.Has(driver.Capability(f.Do)):
		return fmt.Sprintf("the plugin does not support %s: remove the fault, or choose a store that supports it", f.Do)
	case needsDeployedNodes && !plugin.Has(driver.CapabilityProvision):
		return "the plugin starts no nodes: remove the fault, or choose a store whose nodes benchctl starts"
	case needsDeployedNodes && setup.External:
		return "the cluster is external: remove the endpoints so that benchctl starts the nodes, or remove the fault"
	case needs.Disk && !r.Here():
		return "disk faults need nodes on this machine: remove the node hosts or the fault"
	case setup.External && f.To.ByRole():
		return "the leader of an external cluster is unknown: use the target \"any\" or an endpoint number"
	case needs.Links && !r.Networked():
		return fmt.Sprintf("benchctl does not control the network of nodes on %s: remove the node hosts or the fault", strings.Join(r.NodeHosts, ", "))
	case needs.Links && f.From == load.FromNodes && setup.Nodes == 1:
		return "there is no other node: use at least 3 nodes, or apply the fault to the links to clients (\"from: clients\")"
	case f.To.Number() > setup.Nodes:
		return fmt.Sprintf("the target node does not exist: want a node number from 1 to %d", setup.Nodes)
	case f.To != "" && f.To.Count(setup.Nodes) == 0:
		return fmt.Sprintf("a cluster of %s has no %s: use at least 3 nodes, or choose another target", format.Count(setup.Nodes, "node"), f.To)
	case needs.Rest && f.To.Count(setup.Nodes) > (setup.Nodes-1)/2 && setup.Nodes > 2:
		return "the remaining nodes must form a majority: target fewer nodes"
	case needs.Rest && setup.Nodes < 3:
		return "the remaining nodes must form a majority: use at least 3 nodes"
	case f.Do == load.ReplaceMember && r.NeedsDisks():
		return "replacing a member cannot be combined with disk faults, because the fault-injecting disk would keep the old node's data: " +
			"remove this fault or the disk faults"
	case setup.Nodes < needs.Nodes:
		return fmt.Sprintf("the fault needs %s: use at least 3 nodes", format.Count(needs.Nodes, "node"))
	}
	return ""
}

// whyNotOnNodes returns why a fault cannot be injected into the nodes of a cluster, or "" if it can be.
// If the leader is unknown, the text ends in `retarget`.
func whyNotOnNodes(f load.PlannedFault, nodes []driver.Node, plugin protocol.Description, retarget string) string {
	needsLeader := len(nodes) > 1 && f.To.ByRole()
	if needsLeader && !findsLeader(nodes, plugin) {
		return "the plugin cannot identify the leader" + retarget
	}
	for _, n := range nodes {
		if lacks := lacksFor(faultHandlers[f.Do].lacks, n, plugin); lacks != "" {
			return fmt.Sprintf("%s: %s", n.Name, lacks)
		}
	}
	return ""
}

// LackingFaults returns the fault actions that a load uses and that the plugin cannot
// support on any setup. Each action is listed once. Optional phases lack nothing.
func LackingFaults(l *load.Load, plugin protocol.Description) (lacks []string) {
	for _, phase := range l.Phases {
		if phase.Optional {
			continue
		}
		for _, f := range phase.Faults {
			needs := driver.CapabilityProvision
			if faultHandlers[f.Do].operator {
				needs = driver.Capability(f.Do)
			}
			if !plugin.Has(needs) && !slices.Contains(lacks, string(f.Do)) {
				lacks = append(lacks, string(f.Do))
			}
		}
	}
	return lacks
}
