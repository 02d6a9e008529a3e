package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// The parameter with which a workload drops its ephemeral keys and watchers, and its value for that.
const (
	membershipParam = "membership"
	membershipOff   = "off"
)

// withSharedMembership drops the membership from the workload of a sizing experiment if some store can
// run it only without. All stores then get the same load. A value that the user has given stays.
func (r Runner) withSharedMembership(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (_ experiment.Spec, changed bool, err error) {
	w := spec.Workloads[0]
	if !spec.SizingPooled || !w.Definition.Takes(membershipParam) || w.Params[membershipParam] != nil {
		return spec, false, nil
	}
	reduced := spec
	w.Params = withEntry(w.Params, membershipParam, []string{membershipOff})
	reduced.Workloads = []experiment.Workload{w}
	reducedPlan, err := experiment.NewPlan(reduced)
	if err != nil {
		return spec, false, nil //nolint:nilerr // A target needs the membership, so the stores are rejected or skipped as usual.
	}
	helped, err := r.storesHelped(ctx, plannedWorkload{plan, w.Definition.Ref()}, plannedWorkload{reducedPlan, w.Definition.Ref()}, spec.Stores)
	if err != nil || len(helped) == 0 {
		return spec, false, err
	}
	r.warn(fmt.Sprintf("measuring all candidates with %s=%s, because %s cannot run the workload with its ephemeral keys and watchers",
		membershipParam, membershipOff, strings.Join(helped, " and ")))
	return reduced, true, nil
}

// plannedWorkload is the runs of one workload in a plan.
type plannedWorkload struct {
	plan *experiment.Plan
	ref  string
}

// storesHelped returns those of the stores that can execute the reduced workload, but not the full one.
func (r Runner) storesHelped(ctx context.Context, full, reduced plannedWorkload, stores []string) ([]string, error) {
	lacking, err := r.storesThatReject(ctx, full, stores)
	if err != nil || len(lacking) == 0 {
		return nil, err
	}
	unhelped, err := r.storesThatReject(ctx, reduced, lacking)
	return slices.DeleteFunc(lacking, func(store string) bool { return slices.Contains(unhelped, store) }), err
}

// storesThatReject returns those of the stores that cannot execute their runs of a workload.
func (r Runner) storesThatReject(ctx context.Context, w plannedWorkload, stores []string) (rejecting []string, err error) {
	trial := *w.plan
	trial.Runs = slices.Clone(w.plan.Runs) // a check changes them
	probe, err := r.quiet().newJob(&trial, trial.Runs)
	if err != nil {
		return nil, err
	}
	for _, store := range stores {
		skips, _, err := probe.unsupported(ctx, store)
		if err != nil {
			return nil, launcher.AsUsage(err)
		}
		if slices.ContainsFunc(skips, func(s design.Skip) bool { return s.Workload == w.ref }) {
			rejecting = append(rejecting, store)
		}
	}
	return rejecting, nil
}
