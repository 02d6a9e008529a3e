package runner

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// withChosenSettings returns a spec with the settings that depend on its stores and that the user has left unset.
// They become options of the plan, so that a resumed experiment keeps them. It ignores a store that cannot run,
// because the check of the final plan reports or skips it.
func (r Runner) withChosenSettings(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (_ experiment.Spec, changed bool, err error) {
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return spec, false, err
	}
	search := newFairSearch(probe, combinationsOf(plan))
	defer search.close()
	var fair design.Settings
	if spec.ChoosesSettings() {
		search.freeReads = func(run experiment.PlannedRun) bool { return spec.ChoosesReads(run.Workload) }
		fair = search.findFairest(ctx)
	}
	spec = r.withFairChoice(spec, fair)
	heaps := search.findHeaps(ctx)
	if !heaps.IsEmpty() {
		r.note("the heap follows the memory limit: " + describeSettings(heaps))
	}
	spec.Setups = slices.Clone(spec.Setups)
	for i := range spec.Setups {
		applySettings(&spec.Setups[i], heaps)
	}
	return spec, !fair.IsEmpty() || !heaps.IsEmpty(), nil
}

// withFairChoice applies fair settings, and adds them to those that a rerun has inherited.
func (r Runner) withFairChoice(spec experiment.Spec, fair design.Settings) experiment.Spec {
	if fair.IsEmpty() {
		return spec
	}
	r.note("fair settings: " + describeSettings(fair))
	spec.Setups = slices.Clone(spec.Setups)
	for i := range spec.Setups {
		applySettings(&spec.Setups[i], fair)
	}
	if inherited := spec.FairChoice; inherited != nil {
		fair.Reads = cmp.Or(fair.Reads, inherited.Reads)
		for key, value := range inherited.Options {
			fair.Options = withEntry(fair.Options, key, value)
		}
	}
	spec.FairChoice = &fair
	return spec
}

// findHeaps returns the options that make the heaps of JVMs follow their nodes' memory limit. A store gets the option
// in all its runs, even in those without a limit, so that a sweep of limits varies nothing else.
func (s *fairSearch) findHeaps(ctx context.Context) (heaps design.Settings) {
	for _, store := range s.stores() {
		runs := runsOf(s.runs, store)
		limited := slices.ContainsFunc(runs, func(run experiment.PlannedRun) bool { return run.NodeMemory != "" })
		if !limited || slices.ContainsFunc(runs, usesExistingCluster) || len(givenValues(runs, storeoption.HeapOption)) > 0 {
			continue
		}
		if slices.ContainsFunc(s.plugin(ctx, runs[0]).description.Options, storeoption.IsGrowingHeap) {
			heaps.Options = withEntry(heaps.Options, store+"."+storeoption.HeapOption, storeoption.HeapAuto)
		}
	}
	return heaps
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
func isRepetition(run experiment.PlannedRun) bool { return run.Repeat > 0 && !run.Once }

// combinationsOf returns the first run of each combination. The steps of a capacity search are not
// compared with each other, so it keeps only one for each setup.
func combinationsOf(plan *experiment.Plan) []experiment.PlannedRun {
	runs := moreslices.Filter(plan.Runs, func(r experiment.PlannedRun) bool { return !isRepetition(r) })
	if plan.Capacity != nil {
		return withOneLoad(runs)
	}
	return runs
}

// withOneLoad keeps, for each workload, the runs with the parameters and threads of its first run.
func withOneLoad(runs []experiment.PlannedRun) (kept []experiment.PlannedRun) {
	first := map[string]experiment.PlannedRun{}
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

func plannedRun(run experiment.PlannedRun, d declaration) difference.PlannedRun {
	d.setup.Nodes = run.Nodes // of an existing cluster, the driver counts only the endpoints
	return difference.PlannedRun{
		Setup: d.setup, Guarantees: d.guarantees,
		Store:      run.Store,
		SetupName:  run.Setup,
		Threads:    run.Threads,
		Params:     run.Params,
		Definition: run.Definition,
		Load:       run.Load,
	}
}
