package schedule

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// This file chooses the runs that a capacity search still needs. A run that could not be judged says nothing
// about its step, so each resume may measure it once more.

// DropUnjudged removes from the searches those attempts at pending runs that were not judged, and
// returns their positions.
func DropUnjudged(
	ctx context.Context, from *archive.Archive, id int64, searches []*sizing.Capacity, pending []experiment.PlannedRun,
) (dropped []int, err error) {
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

// CapacityRuns returns the pending runs that the searches need if all further steps pass.
func (s *Scheduler) CapacityRuns(ctx context.Context, id int64, pending []experiment.PlannedRun) (needed []experiment.PlannedRun, err error) {
	searches, err := s.progress.Capacities(ctx, id)
	if err != nil {
		return nil, err
	}
	if _, err := DropUnjudged(ctx, s.from, id, searches, pending); err != nil {
		return nil, err
	}
	for _, search := range searches {
		for _, position := range search.Needed() {
			if i := slices.IndexFunc(pending, func(run experiment.PlannedRun) bool { return run.Position == position }); i >= 0 {
				needed = append(needed, pending[i])
			}
		}
	}
	return needed, nil
}
