package experiment

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/protocol"
)

// CheckFaults rejects a run whose faults cannot be injected into the nodes of its setup.
// It starts nothing. Each node needs the given number of ports.
func (r Run) CheckFaults(ctx context.Context, plugin protocol.Description, nodes Provisioner, setup driver.Setup, ports int) error {
	var described []driver.Node
	describe := func() (err error) {
		if described == nil && !setup.External && plugin.Has(driver.CapabilityProvision) {
			described, err = node.Describe(ctx, node.Deployment{
				Dir: os.TempDir(), Name: "described", Setup: setup, Ports: ports, Provision: nodes.Provision, Inside: nodes, Disks: r.needsDisks(),
			})
			if errors.Is(err, node.ErrNoDisks) {
				return &Refused{fmt.Sprintf("%s has faults that need disks which can fail: %v", r, err)}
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
				return &Refused{fmt.Sprintf("%s cannot live on a network: of %s, %s", r.where(), n.Name, lacks)}
			}
		}
	}
	for _, phase := range r.load.Phases {
		for _, f := range phase.Faults {
			why := r.impossible(f, plugin, setup)
			if why == "" {
				if err := describe(); err != nil {
					return err
				}
			}
			for i := 0; i < len(described) && why == ""; i++ {
				why = lacking(f, described[i], len(described), plugin)
			}
			if why != "" {
				return &Refused{fmt.Sprintf("%s cannot be done to %s: %s", f, r.where(), why)}
			}
		}
	}
	return nil
}

// needsDisks reports whether nodes need disks that can lose power and fail.
func (r Run) needsDisks() bool {
	for _, phase := range r.load.Phases {
		if slices.ContainsFunc(phase.Faults, load.Fault.NeedsDisk) {
			return true
		}
	}
	return false
}

// impossible returns why a fault cannot be injected into a setup regardless of how its
// nodes are provisioned, or "".
func (r Run) impossible(f load.Fault, plugin protocol.Description, setup driver.Setup) string {
	needs, _ := f.Do.Needs()
	operator := ways[f.Do].operator
	ours := !operator || ways[f.Do].away // the fault needs nodes that benchctl started
	switch {
	case operator && !plugin.Has(driver.Capability(f.Do)):
		return fmt.Sprintf("the plugin lacks %s: take the fault away, or choose a store that has it", f.Do)
	case ours && !plugin.Has(driver.CapabilityProvision):
		return "the plugin starts no nodes: take the fault away, or choose a store whose nodes can suffer it"
	case ours && setup.External:
		return "its nodes are not benchctl's: take the endpoints away, so that it starts nodes of its own, or take the fault away"
	case needs.Disk && !r.Here():
		return "only nodes on this machine have disks that fail: take the hosts of nodes away, or the fault"
	case setup.External && (f.To == load.ToLeader || f.To == load.ToFollower):
		return "who leads is known only of nodes that benchctl has started: name any, or the number of an endpoint"
	case needs.Links && !r.Networked():
		return fmt.Sprintf("the network of nodes on %s is not benchctl's: take their hosts away, or the fault", strings.Join(r.NodeHosts, ", "))
	case needs.Links && f.From == load.FromNodes && setup.Nodes == 1:
		return "there is no other node: run it on 3 nodes or more, or from clients"
	case f.To.Number() > setup.Nodes:
		return fmt.Sprintf("its nodes are numbered from 1 to %d: name one of them", setup.Nodes)
	case f.To != "" && f.To.Count(setup.Nodes) == 0:
		return fmt.Sprintf("%s has no %s: run it on 3 nodes or more, or name another target", count(setup.Nodes, "node"), f.To)
	case needs.Rest && f.To.Count(setup.Nodes) > (setup.Nodes-1)/2 && setup.Nodes > 2:
		return "the nodes that are left have to be a majority: name fewer"
	case needs.Rest && setup.Nodes < 3:
		return "the nodes that are left have to be a majority: run it on 3 nodes or more"
	case f.Do == load.ReplaceMember && r.needsDisks():
		return "the disks that other faults of the run need would go on with what the lost one had: take this fault away, or those"
	case setup.Nodes < needs.Nodes:
		return fmt.Sprintf("it takes %s: run it on 3 nodes or more", count(needs.Nodes, "node"))
	}
	return ""
}

// lacking returns why a fault cannot be injected into n, in a cluster with the given
// number of nodes, or "".
func lacking(f load.Fault, n driver.Node, nodes int, plugin protocol.Description) string {
	if asks := f.To == load.ToLeader || f.To == load.ToFollower; asks && nodes > 1 && n.Leads.Address == "" {
		return "the plugin does not say how to see who leads: name any, or the number of a node"
	}
	if lacks := lacksFor(ways[f.Do].lacks, n, plugin); lacks != "" {
		return fmt.Sprintf("of %s, %s", n.Name, lacks)
	}
	return ""
}

// LackingFaults returns the distinct fault actions of a load that the plugin does not
// support on any setup.
func LackingFaults(l *load.Load, plugin protocol.Description) (lacks []string) {
	for _, phase := range l.Phases {
		for _, f := range phase.Faults {
			needs := driver.CapabilityProvision
			if ways[f.Do].operator {
				needs = driver.Capability(f.Do)
			}
			if able := plugin.Has(needs) && plugin.Supports(protocol.FeatureFaults); !able && !slices.Contains(lacks, string(f.Do)) {
				lacks = append(lacks, string(f.Do))
			}
		}
	}
	return lacks
}
