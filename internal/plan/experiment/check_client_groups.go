package experiment

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// checkGroups rejects a client group whose target needs more nodes than the cluster has.
// It also rejects a thread count that would have no effect because the groups of every run
// set their own thread counts.
func (s Spec) checkGroups(runs []PlannedRun) error {
	for _, r := range runs {
		if load.Aim(r.Clients) == load.AimFollowers && r.Nodes == 1 {
			return usererr.With(usererr.ChangeNodes, usererr.Errorf(ErrNumber, "cannot place the clients on the followers: a cluster of 1 node has none"))
		}
		for _, g := range r.Load.Groups {
			if g.Aimed() && g.Target == load.AimFollowers && r.Nodes == 1 {
				invalid := usererr.Errorf(ErrNumber, "workload %s aims group %s at the followers, but a cluster of 1 node has none", r.Workload, g.Name)
				return usererr.With(usererr.ChangeNodes, invalid)
			}
		}
	}
	if slices.Equal(s.Threads, Defaults().Threads) || slices.ContainsFunc(runs, func(r PlannedRun) bool { return len(r.Load.Groups) == 0 }) {
		return nil
	}
	for _, threads := range s.Threads {
		if !slices.ContainsFunc(runs, func(r PlannedRun) bool { return r.Threads == threads }) {
			return usererr.Errorf(ErrNumber, "workload %s takes its %s from its groups, so it cannot run with %d: "+
				"omit the thread count, and change the groups or their parameters",
				runs[0].Workload, format.Count(runs[0].Threads, "thread"), threads)
		}
	}
	return nil
}

// RefuseTarget returns an error if the run or one of its client groups targets only part of a
// multi-node cluster.
func (r PlannedRun) RefuseTarget(why string) error {
	if r.Target() != load.AimAny {
		return &Refused{fmt.Sprintf("cannot place the clients on the %s, because %s %s: spread them instead", r.Clients, r.Where(), why)}
	}
	i := slices.IndexFunc(r.Load.Groups, load.Group.Aimed)
	if i < 0 || r.Nodes < 2 {
		return nil
	}
	g := r.Load.Groups[i]
	return &Refused{fmt.Sprintf("group %s of workload %s has `target: %s`, but %s %s: use `target: any`", g.Name, r.Workload, g.Target, r.Where(), why)}
}

// NeedsDisks reports whether nodes need disks that can lose power and fail.
func (r PlannedRun) NeedsDisks() bool { return design.NeedsDisks(r.Load) }
