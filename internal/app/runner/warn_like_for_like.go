package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// warnOfUnlikeSides warns if the result will not be like for like, and adds the settings that would
// change that to the plan. A gate has a stricter check of its own.
func (j *Job) warnOfUnlikeSides(ctx context.Context) {
	if j.Plan.Gate != nil {
		return
	}
	runs := combinationsOf(j.Plan)
	var planned []difference.PlannedRun
	for _, run := range runs {
		planned = append(planned, plannedRun(run, j.declared[run.Deployment()]))
	}
	foreseen := foreseeWithPremises(planned)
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
		if foreseen.outsiders > 0 {
			j.Plan.FairSettings = &settings
		}
		options := map[string]string{}
		maps.Copy(options, settings.Options)
		maps.Copy(options, foreseen.timeouts)
		if search.makesFair(ctx, settings.Reads, options) {
			text += "; to make it fair, add " + nextcommand.SettingFlags(string(settings.Reads), options)
		}
	}
	j.runner.warn(text)
}

// makesFair asks the plugins whether a read mode and options, by STORE.KEY, leave no obstacle.
func (s *fairSearch) makesFair(ctx context.Context, reads driver.Consistency, options map[string]string) bool {
	var planned []difference.PlannedRun
	for _, run := range s.runs {
		own := map[string]string{}
		for key, value := range options {
			store, name, _ := strings.Cut(key, ".")
			if store == run.Store || store == storename.Driver(run.Store) {
				own[name] = value
			}
		}
		declared, accepted := s.declare(ctx, []experiment.Run{run}, reads, own)
		if !accepted {
			return false
		}
		planned = append(planned, declared...)
	}
	return len(foreseeWithPremises(planned).unlike) == 0
}

// forecast is the comparability of all workloads of a plan.
type forecast struct {
	outsiders int
	unlike    []string          // the workloads that have an obstacle
	obstacle  string            // of the first of those
	reads     bool              // some workload depends on the read mode
	timeouts  map[string]string // the options that make the session timeouts equal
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

// foresee ignores the session timeouts and the storage of locks, as the search for fair settings must.
func foresee(planned []difference.PlannedRun) forecast {
	return foreseeEach(planned, func([]difference.PlannedRun) []string { return nil })
}

func foreseeWithPremises(planned []difference.PlannedRun) forecast {
	timeouts := map[string]string{}
	f := foreseeEach(planned, func(runs []difference.PlannedRun) []string {
		obstacles, options := difference.ForeseePremises(runs)
		maps.Copy(timeouts, options)
		return obstacles
	})
	f.timeouts = timeouts
	return f
}

// foreseeEach takes a function that returns further obstacles of one workload.
func foreseeEach(planned []difference.PlannedRun, further func([]difference.PlannedRun) []string) (f forecast) {
	byWorkload := map[string][]difference.PlannedRun{}
	for _, p := range planned {
		ref := p.Definition.Ref()
		byWorkload[ref] = append(byWorkload[ref], p)
	}
	for _, ref := range slices.Sorted(maps.Keys(byWorkload)) {
		c := difference.ForeseeComparability(byWorkload[ref])
		f.outsiders += c.Outsiders
		f.reads = f.reads || c.Reads
		obstacles := further(byWorkload[ref])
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
