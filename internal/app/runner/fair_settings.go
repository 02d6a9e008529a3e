package runner

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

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

func describeSettings(s design.Settings) string {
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
func applySettings(setup *experiment.Setup, s design.Settings) {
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

func plannedRun(run experiment.Run, d declaration) difference.PlannedRun {
	return difference.PlannedRun{
		DeclaredSetup: comparison.DeclaredSetup{Setup: d.setup, Guarantees: d.guarantees},
		Store:         run.Store,
		SetupName:     run.Setup,
		Threads:       run.Threads,
		Params:        run.Params,
		Definition:    run.Definition,
		Load:          run.Load,
	}
}
