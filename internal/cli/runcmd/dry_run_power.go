package runcmd

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/reader"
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
	return difference.Foresee(c, func(r *comparison.Run) bool {
		return slices.Equal(r.Setup.Profile, plan.Profile) &&
			slices.ContainsFunc(planned, func(p experiment.Run) bool { return r.Setup.Paired == plan.IsPaired(p) && matchesArchived(p, r) })
	}, repeats)
}

// matchesArchived reports whether an archived run matches a planned run. It compares only explicit
// options, because defaults can differ between versions.
func matchesArchived(p experiment.Run, r *comparison.Run) bool {
	for name, value := range p.Options {
		if r.Setup.Options[name] != value {
			return false
		}
	}
	for _, d := range dimension.All {
		if runDimensions.Value(&p, d) != d.Of(r.Setup) {
			return false
		}
	}
	return p.Store == r.Store && p.Nodes == r.Nodes && p.Threads == r.Threads && p.Definition.SHA256() == r.WorkloadSHA256 &&
		maps.Equal(p.Params, r.Params) && maps.Equal(p.Env, r.Setup.Env)
}
