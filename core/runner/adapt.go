package runner

import (
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/commands/launcher"
)

func usesExistingCluster(run experiment.Run) bool { return len(run.Endpoints) > 0 }

// prepareForExisting inspects the existing clusters of an adaptable spec, and prepares the spec that
// suits them.
func (r Runner) prepareForExisting(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (*Job, error) {
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return nil, err
	}
	var admitted []experiment.Admission
	for _, store := range spec.Stores {
		runs := runsOf(combinationsOf(plan), store)
		if !slices.ContainsFunc(runs, usesExistingCluster) {
			continue
		}
		if err := probe.checkEndpoints(ctx, store, runs[0].Endpoints); err != nil {
			return nil, err
		}
		for _, run := range runs {
			a, err := probe.admitWithAnyReads(ctx, run)
			if err != nil {
				return nil, launcher.AsUsage(err)
			}
			admitted = append(admitted, a)
		}
	}
	r.inspected = true
	return r.Prepare(ctx, spec.AdaptToExisting(admitted))
}

// admitWithAnyReads is like admit, for a run whose read mode is still to be chosen.
func (j *Job) admitWithAnyReads(ctx context.Context, run experiment.Run) (a experiment.Admission, err error) {
	for _, reads := range driver.ReadConsistencies {
		run.Reads = reads
		a, err = j.admit(ctx, run)
		if !launcher.IsRejection(err) {
			break
		}
	}
	return a, err
}

// noteAdaptations says in one line how a suite has changed its defaults.
func (r Runner) noteAdaptations(suite *experiment.Suite) {
	if r.Note != nil && suite != nil && len(suite.Adapted) > 0 {
		r.Note("adapted: " + strings.Join(suite.Adapted, "; "))
	}
}
