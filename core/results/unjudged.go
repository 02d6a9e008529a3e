package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
)

// A run of a capacity search that could not be judged says nothing about its step, so each resume
// may measure it once more.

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
func dropUnjudged(ctx context.Context, from *archive.Archive, id int64, searches []*comparison.Capacity, pending []experiment.Run) (dropped []int, err error) {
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
			var kept []comparison.CapacityRun
			for _, r := range step.Runs {
				if r.Result == comparison.StepNotJudged && isPending[positions[r.ID]] {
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
