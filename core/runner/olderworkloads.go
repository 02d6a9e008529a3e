package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/commands/launcher"
	"github.com/benchctl/benchctl/workloads"
)

// withRunnableVersions gives each built-in workload that was named without a version the
// newest version that all plugins can run, and warns of each change. A workload stays
// as it is if no version runs everywhere. With SkipUnsupported, it gets the newest version that
// is skipped least.
func (r Runner) withRunnableVersions(ctx context.Context, spec experiment.Spec) (_ experiment.Spec, changed bool) {
	for i, w := range spec.Workloads {
		older := olderVersions(w)
		if len(older) == 0 {
			continue
		}
		rejected, _ := r.rejections(ctx, spec, w.Definition)
		fewest := len(rejected)
		var chosen *workload.Definition
		for _, d := range older {
			if fewest == 0 {
				break
			}
			left, planned := r.rejections(ctx, withDefinition(spec, i, d), d)
			if planned && len(left) < fewest && (len(left) == 0 || spec.SkipUnsupported) {
				chosen, fewest = d, len(left)
				maps.DeleteFunc(rejected, func(process string, _ error) bool { return left[process] != nil })
			}
		}
		if chosen != nil {
			note := fmt.Sprintf("using %s instead of %s", chosen.Ref(), w.Definition.Ref())
			if processes := slices.Sorted(maps.Keys(rejected)); len(processes) > 0 {
				note += ": " + rejected[processes[0]].Error()
			}
			r.warn(note)
			spec, changed = withDefinition(spec, i, chosen), true
		}
	}
	return spec, changed
}

// olderVersions returns the versions that may replace a workload, newest first.
func olderVersions(w experiment.Workload) (older []*workload.Definition) {
	if !w.Unversioned {
		return nil
	}
	if shipped, err := workloads.Find(w.Definition.Ref()); err != nil || shipped.SHA256() != w.Definition.SHA256() {
		return nil // a file that is named after its workload
	}
	for version := w.Definition.Version - 1; version > 0; version-- {
		if d, err := workloads.Find(fmt.Sprintf("%s@%d", w.Definition.Name, version)); err == nil {
			older = append(older, d)
		}
	}
	return older
}

// withDefinition returns a copy of spec in which workload i has the definition d. The
// workload's regression thresholds then apply to d.
func withDefinition(spec experiment.Spec, i int, d *workload.Definition) experiment.Spec {
	before := spec.Workloads[i].Definition.Ref()
	spec.Workloads = slices.Clone(spec.Workloads)
	spec.Workloads[i].Definition, spec.Workloads[i].Unversioned = d, false
	if spec.Gate == nil || spec.Gate.FailOn[before] == nil {
		return spec
	}
	gate := *spec.Gate
	gate.FailOn = maps.Clone(gate.FailOn)
	for _, threshold := range gate.FailOn[before] {
		if !slices.Contains(gate.FailOn[d.Ref()], threshold) {
			gate.FailOn[d.Ref()] = append(slices.Clip(gate.FailOn[d.Ref()]), threshold)
		}
	}
	if !slices.ContainsFunc(spec.Workloads, func(w experiment.Workload) bool { return w.Definition.Ref() == before }) {
		delete(gate.FailOn, before)
	}
	spec.Gate = &gate
	return spec
}

// rejections returns the errors of the plugins that reject the runs of a workload, by plugin
// process. `planned` is false if the spec is invalid or has no such run. Other failures are
// left to the check of the final plan. No server is started.
func (r Runner) rejections(ctx context.Context, spec experiment.Spec, d *workload.Definition) (rejected map[string]error, planned bool) {
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		return nil, false
	}
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return nil, false
	}
	runs := slices.DeleteFunc(slices.Clone(plan.Runs), func(r experiment.Run) bool { return r.Workload != d.Ref() || r.Repeat > 0 })
	rejected = map[string]error{}
	for process, runs := range byPluginProcess(runs) {
		if err := probe.checkPlugin(ctx, runs); launcher.IsRejection(err) {
			rejected[process] = err
		}
	}
	return rejected, len(runs) > 0
}
