package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
)

// warnOfUnlikeSides warns if the result will not be like for like, and adds the settings that would
// change that to the plan. A gate has a stricter check of its own.
func (j *Job) warnOfUnlikeSides(ctx context.Context) {
	if j.Plan.Gate != nil {
		return
	}
	runs := combinationsOf(j.Plan)
	var planned []comparison.PlannedRun
	for _, run := range runs {
		planned = append(planned, plannedRun(run, j.declared[run.Deployment()]))
	}
	foreseen := foresee(planned)
	if len(foreseen.unlike) == 0 {
		return
	}
	search := newFairSearch(j, runs)
	defer search.close()
	maps.Copy(search.declared, j.declared)
	search.freeReads = func(experiment.Run) bool { return true }
	search.remedy = true
	text := foreseen.describe(len(j.Plan.Workloads()))
	if settings, confirmed := search.findRemedy(ctx); confirmed {
		j.Plan.FairSettings = &settings
		text += "; to make it fair, add " + nextcommand.SettingFlags(string(settings.Reads), settings.Options)
	}
	j.runner.warn(text)
}

// forecast is the comparability of all workloads of a plan.
type forecast struct {
	outsiders int
	unlike    []string // the workloads that have outsiders
	obstacle  string   // of the first of those
	reads     bool     // some workload depends on the read mode
}

// describe gives only one obstacle, because those of a plan's workloads are usually alike.
func (f forecast) describe(workloads int) string {
	switch {
	case workloads == 1:
		return "the result will not be like for like: " + f.obstacle
	case len(f.unlike) == 1:
		return "the result of " + f.unlike[0] + " will not be like for like: " + f.obstacle
	}
	return fmt.Sprintf("the results of %d workloads will not be like for like; in %s, %s", len(f.unlike), f.unlike[0], f.obstacle)
}

func foresee(planned []comparison.PlannedRun) (f forecast) {
	byWorkload := map[string][]comparison.PlannedRun{}
	for _, p := range planned {
		ref := p.Definition.Ref()
		byWorkload[ref] = append(byWorkload[ref], p)
	}
	for _, ref := range slices.Sorted(maps.Keys(byWorkload)) {
		c := comparison.ForeseeComparability(byWorkload[ref])
		f.outsiders += c.Outsiders
		f.reads = f.reads || c.Reads
		if c.Obstacle != "" {
			f.unlike = append(f.unlike, ref)
			f.obstacle = cmp.Or(f.obstacle, c.Obstacle)
		}
	}
	return f
}
