package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// This file chooses the runs that a capacity search still needs. A run that could not be judged says nothing
// about its step, so each resume may measure it once more.

// UsableRuns returns the runs of an experiment that a resume does not repeat.
func UsableRuns(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan) ([]experiment.Completed, error) {
	complete, err := completeRuns(ctx, from, id)
	if err != nil || plan.Capacity == nil {
		return complete, err
	}
	searches, err := Capacities(ctx, from, id, plan)
	if err != nil {
		return nil, err
	}
	unjudged, err := dropUnjudged(ctx, from, id, searches, plan.Runs)
	return slices.DeleteFunc(complete, func(c experiment.Completed) bool { return slices.Contains(unjudged, c.Position) }), err
}

// dropUnjudged removes from the searches those attempts at pending runs that were not judged, and
// returns their positions.
func dropUnjudged(ctx context.Context, from *archive.Archive, id int64, searches []*sizing.Capacity, pending []experiment.Run) (dropped []int, err error) {
	archived, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	positions, isPending := map[int64]int{}, map[int]bool{}
	for _, r := range archived {
		positions[r.ID] = r.Position
	}
	for _, run := range pending {
		isPending[run.Position] = true
	}
	for _, search := range searches {
		for i, step := range search.Steps {
			var kept []sizing.CapacityRun
			for _, r := range step.Runs {
				if r.Result == sizing.StepNotJudged && isPending[positions[r.ID]] {
					dropped = append(dropped, positions[r.ID])
				} else {
					kept = append(kept, r)
				}
			}
			search.Steps[i].Runs = kept
		}
	}
	return dropped, nil
}

// stepAttempts is an archive in which a failed attempt replaces a complete one too. A capacity
// search repeats a complete run only if it was not judged, and a failure is then the step's result.
type stepAttempts struct{ *archive.Archive }

// RunsOf omits the runs that precede the last result at their position.
func (a stepAttempts) RunsOf(ctx context.Context, experiment int64) ([]record.Run, error) {
	runs, err := a.Archive.RunsOf(ctx, experiment)
	last := map[int]int64{}
	for _, r := range runs {
		if design.HasResult(r.State) {
			last[r.Position] = r.ID
		}
	}
	return slices.DeleteFunc(runs, func(r record.Run) bool { return r.ID < last[r.Position] }), err
}

// capacityRuns returns the pending runs that the searches need if all further steps pass.
func (s *Scheduler) capacityRuns(ctx context.Context, id int64, pending []experiment.Run) (needed []experiment.Run, err error) {
	searches, err := Capacities(ctx, s.from, id, s.plan)
	if err != nil {
		return nil, err
	}
	if _, err := dropUnjudged(ctx, s.from, id, searches, pending); err != nil {
		return nil, err
	}
	for _, search := range searches {
		for _, position := range search.Needed() {
			if i := slices.IndexFunc(pending, func(run experiment.Run) bool { return run.Position == position }); i >= 0 {
				needed = append(needed, pending[i])
			}
		}
	}
	return needed, nil
}
