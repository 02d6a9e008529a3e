package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// withFallbacks replaces a workload that was named without a version, if some store can run only its
// [workloads.Fallback]. All stores then get the same load. It reports whether it has replaced one.
func (r Runner) withFallbacks(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (experiment.Spec, bool, error) {
	for i, w := range spec.Workloads {
		older, err := workloads.Fallback(w.Definition)
		if err != nil {
			return spec, false, err
		}
		if older == nil || !w.Unversioned {
			continue
		}
		replaced := withDefinition(spec, i, older)
		replacedPlan, err := experiment.NewPlan(replaced)
		if err != nil { // a target needs the newest version, so the stores are rejected or skipped as usual
			continue
		}
		helped, err := r.storesHelped(ctx, plannedWorkload{plan, w.Definition.Ref()}, plannedWorkload{replacedPlan, older.Ref()}, spec.Stores)
		if err != nil {
			return spec, false, err
		}
		if len(helped) > 0 {
			r.warn(fmt.Sprintf("measuring all stores with %s, because %s", older.Ref(), whyRejected(helped, w.Definition.Ref())))
			return replaced, true, nil
		}
	}
	return spec, false, nil
}

// withDefinition returns a spec in which workload i has another definition, and keeps its thresholds.
func withDefinition(spec experiment.Spec, i int, d *workload.Definition) experiment.Spec {
	before := spec.Workloads[i].Definition.Ref()
	spec.Workloads = slices.Clone(spec.Workloads)
	spec.Workloads[i].Definition = d
	if spec.Gate != nil && spec.Gate.FailOn[before] != nil {
		gate := *spec.Gate
		gate.FailOn = maps.Clone(gate.FailOn)
		gate.FailOn[d.Ref()] = slices.Concat(gate.FailOn[d.Ref()], gate.FailOn[before])
		delete(gate.FailOn, before)
		spec.Gate = &gate
	}
	return spec
}
