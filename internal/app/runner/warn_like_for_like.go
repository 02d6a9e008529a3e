package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// warnOfUnlikeSides warns if the result will not be like for like. Unless fair settings are off, it adds a remedy to the
// warning and the plan: the settings that only the user may choose. A gate has a stricter check of its own.
func (j *Job) warnOfUnlikeSides(ctx context.Context, fair bool) {
	if j.Plan.Gate != nil {
		return
	}
	runs := combinationsOf(j.Plan)
	foreseen := foresee(j.plannedRuns(runs))
	if len(foreseen.unlike) == 0 {
		return
	}
	text := foreseen.describe(len(j.Plan.Workloads()))
	if fair {
		j.Plan.FairSettings = j.findRemedy(ctx, runs)
	}
	if remedy := j.Plan.FairSettings; remedy != nil {
		text += "; to make it fair, add " + nextcommand.SettingFlags(string(remedy.Reads), remedy.Options)
	}
	j.runner.warn(text)
}

// findRemedy returns the settings that would make runs like for like, or nil if it finds none.
func (j *Job) findRemedy(ctx context.Context, runs []experiment.PlannedRun) *design.Settings {
	search := newFairSearch(j, runs)
	defer search.close()
	maps.Copy(search.declared, j.declared)
	search.freeReads = func(experiment.PlannedRun) bool { return true }
	search.remedy = true
	settings, confirmed := search.findRemedy(ctx)
	if !confirmed {
		return nil
	}
	return &settings
}

// forecast is the comparability of all workloads of a plan.
type forecast struct {
	outsiders        int      // the sides with other guarantees or another transport than most
	premiseOutsiders int      // the stores with another session timeout or lock storage than most
	unlike           []string // the workloads that have an obstacle
	obstacle         string   // of the first of those
	reads            bool     // some workload depends on the read mode
}

func (f forecast) allOutsiders() int { return f.outsiders + f.premiseOutsiders }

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

func foresee(planned []difference.PlannedRun) (f forecast) {
	byWorkload := map[string][]difference.PlannedRun{}
	for _, p := range planned {
		ref := p.Definition.Ref()
		byWorkload[ref] = append(byWorkload[ref], p)
	}
	for _, ref := range slices.Sorted(maps.Keys(byWorkload)) {
		c := difference.ForeseeComparability(byWorkload[ref])
		f.outsiders += c.Outsiders
		f.reads = f.reads || c.Reads
		obstacles, outsiders := difference.ForeseePremises(byWorkload[ref])
		f.premiseOutsiders += outsiders
		if c.Obstacle != "" {
			obstacles = append(obstacles, c.Obstacle)
		}
		if len(obstacles) > 0 {
			f.unlike = append(f.unlike, ref)
			f.obstacle = cmp.Or(f.obstacle, strings.Join(obstacles, ", and "))
		}
	}
	return f
}
