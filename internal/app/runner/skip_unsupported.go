package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// withoutUnsupported plans an experiment again, omitting stores that are not installed and
// workloads that a store does not support. It starts no server.
func (r Runner) withoutUnsupported(ctx context.Context, spec experiment.Spec, full *experiment.Plan) (*experiment.Plan, error) {
	probe, err := r.quiet().newJob(full, full.Runs)
	if err != nil {
		return nil, err
	}
	absent := 0
	for _, store := range spec.Stores {
		skips, cause, err := probe.unsupported(ctx, store)
		switch {
		case err != nil:
			return nil, launcher.AsUsage(err)
		case cause != nil && slices.Contains(spec.Required, store):
			return nil, launcher.AsUsage(cause)
		case cause != nil:
			skips = []design.Skip{{Store: store, Reason: cause.Error()}}
			absent++
		}
		spec.Skipped = append(spec.Skipped, skips...)
	}
	for _, skip := range spec.Skipped {
		r.warn(skip.String())
	}
	if absent == len(spec.Stores) {
		return nil, usererr.With(usererr.OtherStores, fmt.Errorf("none of the stores %s can run here", strings.Join(spec.Stores, ", ")))
	}
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		return nil, usererr.MarkUsage(err)
	}
	return plan, nil
}

// unsupported returns the workloads that a store does not support. If the store can run no
// workload at all, `cause` gives the reason. Any other failure is returned as `err`, so
// that a broken plugin is not silently skipped.
func (j *Job) unsupported(ctx context.Context, store string) (skips []design.Skip, cause, err error) {
	if !slices.Contains(j.plugins.Search.Names(), store) {
		_, cause = j.plugins.Search.Find(storename.Driver(store))
		return nil, cause, prereq.Cause(cause)
	}
	own := slices.DeleteFunc(runsOf(j.Plan.Runs, store), isRepetition)
	groups := selection.Partition(own, func(run experiment.PlannedRun) string { return run.Workload + " " + pluginProcess(run) })
	slices.SortStableFunc(groups, func(a, b []experiment.PlannedRun) int { return strings.Compare(a[0].Workload, b[0].Workload) })
	for _, runs := range groups {
		workload := runs[0].Workload
		if len(skips) > 0 && skips[len(skips)-1].Workload == workload {
			continue
		}
		err := j.checkPlugin(ctx, runs)
		switch {
		case launcher.IsRejection(err):
			reason, _, _ := strings.Cut(usererr.Without(err).Error(), "; it supports ") // the list of supported features is too long for the report
			skip := design.Skip{Store: store, Workload: workload, Reason: reason}
			for _, hint := range usererr.HintOf(err) {
				if hint.Remedy == usererr.AllowHazards {
					skip.Unallowed = hint.Value
				}
			}
			skips = append(skips, skip)
			cause = err
		case err != nil:
			return nil, nil, err
		}
	}
	workloadCount := len(selection.Partition(own, func(run experiment.PlannedRun) string { return run.Workload }))
	if len(skips) < workloadCount { // the store can run some workload
		cause = nil
	}
	return skips, cause, nil
}
