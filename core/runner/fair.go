package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/driver"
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

// withFairSettings returns a spec with the read mode and the options that [experiment.Spec.Fair] asks
// for. It ignores a store that cannot run, because the check of the final plan reports or skips it.
func (r Runner) withFairSettings(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (experiment.Spec, error) {
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return spec, err
	}
	search := newFairSearch(probe, combinationsOf(plan))
	defer search.close()
	search.freeReads = func(run experiment.Run) bool {
		ownReads := func(w experiment.Workload) bool { return w.Definition.Ref() == run.Workload && len(w.Reads) > 0 }
		return !spec.FixedReads && !slices.ContainsFunc(spec.Workloads, ownReads)
	}
	settings := search.findFairest(ctx)
	if text := describeSettings(settings); text != "" && r.Note != nil {
		r.Note("fair settings: " + text)
	}
	spec.Fair = false
	spec.Setups = slices.Clone(spec.Setups)
	for i := range spec.Setups {
		applySettings(&spec.Setups[i], settings)
	}
	return spec, nil
}

func describeSettings(s experiment.Settings) string {
	var parts []string
	if s.Reads != "" {
		parts = append(parts, string(s.Reads)+" reads (the strongest mode that every store provides)")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Options)) {
		parts = append(parts, name+"="+s.Options[name])
	}
	return strings.Join(parts, ", ")
}

// applySettings changes a setup, but not the maps that it shares with the caller's spec.
func applySettings(setup *experiment.Setup, s experiment.Settings) {
	if s.Reads != "" {
		setup.Reads = []driver.Consistency{s.Reads}
	}
	for key, value := range s.Options {
		store, name, _ := strings.Cut(key, ".")
		setup.Options = withEntry(setup.Options, store, withEntry(setup.Options[store], name, []string{value}))
	}
}

// withEntry returns a copy of a map, which may be nil, with one more entry.
func withEntry[V any](m map[string]V, key string, value V) map[string]V {
	extended := map[string]V{}
	maps.Copy(extended, m)
	extended[key] = value
	return extended
}

// isRepetition reports whether an earlier run of the plan has the same combination.
func isRepetition(run experiment.Run) bool { return run.Repeat > 0 && !run.Once }

// combinationsOf returns the first run of each combination. The steps of a capacity search are not
// compared with each other, so it keeps only one for each setup.
func combinationsOf(plan *experiment.Plan) []experiment.Run {
	runs := slices.DeleteFunc(slices.Clone(plan.Runs), isRepetition)
	if plan.Capacity != nil {
		return withOneLoad(runs)
	}
	return runs
}

// withOneLoad keeps, for each workload, the runs with the parameters and threads of its first run.
func withOneLoad(runs []experiment.Run) (kept []experiment.Run) {
	first := map[string]experiment.Run{}
	for _, run := range runs {
		if _, seen := first[run.Workload]; !seen {
			first[run.Workload] = run
		}
		if model := first[run.Workload]; run.Threads == model.Threads && maps.Equal(run.Params, model.Params) {
			kept = append(kept, run)
		}
	}
	return kept
}

func plannedRun(run experiment.Run, d declaration) comparison.PlannedRun {
	return comparison.PlannedRun{
		DeclaredSetup: comparison.DeclaredSetup{Setup: d.setup, Guarantees: d.guarantees},
		Store:         run.Store,
		SetupName:     run.Setup,
		Threads:       run.Threads,
		Params:        run.Params,
		Definition:    run.Definition(),
		Load:          run.Load(),
	}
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
