package main

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/dimension"
)

// estimatePower estimates the plan's minimum detectable effect from similar archived runs. It
// returns false if there are no similar runs or the archive cannot be read.
func (a *app) estimatePower(ctx context.Context, plan *experiment.Plan, repeats int) (comparison.Foresight, bool) {
	if repeats < stats.FewestEach || plan.StopsEarly() && !plan.Kind().Sequential { // the budget, not the plan, limits its repeats
		return comparison.Foresight{}, false
	}
	from, err := a.readArchive(ctx)
	if err != nil {
		return comparison.Foresight{}, false
	}
	defer from.Close()
	everything, err := selection.Parse("")
	if err != nil {
		return comparison.Foresight{}, false
	}
	c, err := comparison.Select(ctx, from, everything, comparison.Needs{})
	if err != nil {
		return comparison.Foresight{}, false
	}
	planned := experiment.Masked(plan.Runs) // as they would be archived
	return c.Foresee(func(r *comparison.Run) bool {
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
	return p.Store == r.Store && p.Nodes == r.Nodes && p.Threads == r.Threads && p.Definition().SHA256() == r.WorkloadSHA256 &&
		maps.Equal(p.Params, r.Params) && maps.Equal(p.Env, r.Setup.Env)
}
