package runner

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// withSharingStores returns a spec with the stores that [experiment.Spec.ShareConnections] asks for: those
// whose plugin has that ability, and can run the workload with it. The check of the final plan reports
// or skips a store that cannot run at all.
func (r Runner) withSharingStores(ctx context.Context, spec experiment.Spec) (experiment.Spec, error) {
	spec.ShareConnections = false
	spec.SharingStores = spec.Stores
	plan, err := experiment.NewPlan(spec)
	spec.SharingStores = nil
	if err != nil {
		r.warn("not measuring shared connections: " + err.Error())
		return spec, nil
	}
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return spec, err
	}
	for _, store := range spec.Stores {
		runs := moreslices.Filter(runsOf(combinationsOf(plan), store), func(run experiment.PlannedRun) bool { return run.SharesConnections })
		if len(runs) > 0 && probe.canShare(ctx, runs[0]) && probe.checkPlugin(ctx, runs) == nil {
			spec.SharingStores = append(spec.SharingStores, store)
		}
	}
	onlyOneOfSeveral := len(spec.SharingStores) == 1 && len(runsOf(plan.Runs, spec.SharingStores[0])) < len(plan.Runs)
	if spec.ShareIfCompared && onlyOneOfSeveral {
		spec.SharingStores = nil
	}
	return spec, ctx.Err()
}

func (j *Job) canShare(ctx context.Context, run experiment.PlannedRun) bool {
	description, err := j.describe(ctx, run)
	return err == nil && description.Has(driver.CapabilitySharedConnections)
}
