package runcmd

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// estimatePower estimates the plan's minimum detectable effect from similar archived runs. It
// returns false if there are no similar runs or the archive cannot be read.
func estimatePower(ctx context.Context, a *cmdenv.App, plan *experiment.Plan, repeats int) (difference.Foresight, bool) {
	if repeats < stats.FewestEach || plan.StopsEarly() && !plan.Kind().Sequential { // the budget, not the plan, limits its repeats
		return difference.Foresight{}, false
	}
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return difference.Foresight{}, false
	}
	defer from.Close()
	everything, err := selection.Parse("")
	if err != nil {
		return difference.Foresight{}, false
	}
	c, err := reader.Select(ctx, from, everything, difference.Needs{})
	if err != nil {
		return difference.Foresight{}, false
	}
	planned := experiment.Masked(plan.Runs) // as they would be archived
	return difference.Foresee(c, func(r *comparison.ComparedRun) bool {
		return slices.Equal(r.Setup.Profile, plan.Profile) &&
			slices.ContainsFunc(planned, func(run experiment.PlannedRun) bool {
				return r.Setup.Paired == plan.IsPaired(run) && matchesArchived(run, r)
			})
	}, repeats)
}

// matchesArchived reports whether an archived run matches a planned run. It compares only explicit
// options, because defaults can differ between versions.
func matchesArchived(run experiment.PlannedRun, r *comparison.ComparedRun) bool {
	for name, value := range run.Options {
		if r.Setup.Options[name] != value {
			return false
		}
	}
	for _, d := range dimension.All {
		if runDimensions.Value(&run, d) != d.Of(r.Setup) {
			return false
		}
	}
	return run.Store == r.Store && run.Nodes == r.Nodes && run.Threads == r.Threads && run.Definition.SHA256() == r.WorkloadSHA256 &&
		maps.Equal(run.Params, r.Params) && maps.Equal(run.Env, r.Setup.Env)
}
