package experiment

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/internal/hint"
)

// checkGroups rejects a client group whose target needs more nodes than the cluster has.
// It also rejects a thread count that would have no effect because the groups of every run
// set their own thread counts.
func (s Spec) checkGroups(runs []Run) error {
	for _, r := range runs {
		for _, g := range r.load.Groups {
			if g.Aimed() && g.Target == load.AimFollowers && r.Nodes == 1 {
				return hint.With(hint.ChangeNodes, errkind.Errorf(ErrNumber, "workload %s aims group %s at the followers, but a cluster of 1 node has none", r.Workload, g.Name))
			}
		}
	}
	if slices.Equal(s.Threads, Defaults().Threads) || slices.ContainsFunc(runs, func(r Run) bool { return len(r.load.Groups) == 0 }) {
		return nil
	}
	for _, threads := range s.Threads {
		if !slices.ContainsFunc(runs, func(r Run) bool { return r.Threads == threads }) {
			return errkind.Errorf(ErrNumber, "workload %s takes its %s from its groups, so it cannot run with %d: omit the thread count, and change the groups or their parameters",
				runs[0].Workload, count(runs[0].Threads, "thread"), threads)
		}
	}
	return nil
}

// refuseTarget returns an error for the first client group that targets only part of a
// multi-node cluster. It returns nil if there is no such group.
func (r Run) refuseTarget(why string) error {
	i := slices.IndexFunc(r.load.Groups, load.Group.Aimed)
	if i < 0 || r.Nodes < 2 {
		return nil
	}
	g := r.load.Groups[i]
	return &Refused{fmt.Sprintf("group %s of workload %s has `target: %s`, but %s %s: use `target: any`", g.Name, r.Workload, g.Target, r.where(), why)}
}

// checkLeader rejects a client group that targets specific nodes if the cluster's leader
// cannot be identified. It does not start any node.
func (r Run) checkLeader(ctx context.Context, plugin protocol.Description, nodes Provisioner, setup driver.Setup, ports int) error {
	refusal := r.refuseTarget("cannot identify its leader")
	if refusal == nil {
		return nil
	}
	identifies := plugin.FindsLeader
	if !setup.External && plugin.Has(driver.CapabilityProvision) {
		described, err := node.Describe(ctx, node.Deployment{
			Dir: os.TempDir(), Name: "described", Setup: setup, Ports: ports, Provision: nodes.Provision, Inside: nodes,
		})
		if err != nil {
			return err
		}
		identifies = !slices.ContainsFunc(described, func(n driver.Node) bool { return n.Leads.Address == "" })
	}
	if identifies {
		return nil
	}
	return refusal
}

// aimedLoad returns the run's load. If a client group targets specific nodes and benchctl
// has deployed the cluster, the returned load names the current leader.
func (r *running) aimedLoad(ctx context.Context, setup driver.Setup) (*load.Load, error) {
	l, cluster := *r.run.load, r.deployment.cluster
	i := slices.IndexFunc(l.Groups, load.Group.Aimed)
	if i < 0 || cluster == nil || setup.Nodes == 1 {
		return r.run.load, nil
	}
	ctx, cancel := context.WithTimeout(ctx, node.ReadyWithin)
	defer cancel()
	leader, err := cluster.Leader(ctx)
	if err != nil {
		return nil, fmt.Errorf("group %s has `target: %s`: %w", l.Groups[i].Name, l.Groups[i].Target, err)
	}
	l.Leader = slices.Index(cluster.Names(), leader) + 1
	return &l, nil
}
