package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/warning"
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
	why := whyRejected(helped, "the workload with its ephemeral keys and watchers")
	r.warn(fmt.Sprintf("measuring all candidates with %s=%s, because %s", membershipParam, membershipOff, why))
	return reduced, true, nil
}

// whyRejected explains why stores were skipped: either they cannot run the workload, or they lack the user's consent.
func whyRejected(skips []design.Skip, workload string) string {
	var unable, causes []string
	for _, skip := range skips {
		if skip.Unallowed == "" {
			unable = append(unable, skip.Store)
		} else {
			causes = append(causes, warning.NotAllowed(skip.Unallowed)+" for "+skip.Store)
		}
	}
	if len(unable) > 0 {
		causes = append(causes, strings.Join(unable, " and ")+" cannot run "+workload)
	}
	return strings.Join(causes, ", and ")
}

// plannedWorkload is the runs of one workload in a plan.
type plannedWorkload struct {
	plan *experiment.Plan
	ref  string
}

// storesHelped returns the rejections of those stores that can execute the reduced workload, but not the full one.
func (r Runner) storesHelped(ctx context.Context, full, reduced plannedWorkload, stores []string) (helped []design.Skip, err error) {
	for _, store := range stores {
		before, err := r.rejections(ctx, full, store)
		if err != nil {
			return nil, err
		}
		if len(before) == 0 {
			continue
		}
		after, err := r.rejections(ctx, reduced, store)
		if err != nil {
			return nil, err
		}
		if len(after) == 0 {
			helped = append(helped, before...)
		}
	}
	return helped, nil
}

// rejections returns why a store cannot execute its runs of a workload, or nothing if it can.
func (r Runner) rejections(ctx context.Context, w plannedWorkload, store string) ([]design.Skip, error) {
	trial := *w.plan
	trial.Runs = slices.Clone(w.plan.Runs) // a check changes them
	probe, err := r.quiet().newJob(&trial, trial.Runs)
	if err != nil {
		return nil, err
	}
	skips, _, err := probe.unsupported(ctx, store)
	if err != nil {
		return nil, launcher.AsUsage(err)
	}
	return slices.DeleteFunc(skips, func(s design.Skip) bool { return s.Workload != w.ref }), nil
}
