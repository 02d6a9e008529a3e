package runner

import (
	"context"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/results"
)

// sizingScheduler chooses the runs of a sizing experiment, and their steps.
type sizingScheduler struct {
	plan *experiment.Plan
	from *archive.Archive
}

// Needed returns the pending runs that can still change the answer.
func (s sizingScheduler) Needed(ctx context.Context, id int64, pending []experiment.Run) ([]experiment.Run, error) {
	return results.SizingRuns(ctx, s.from, id, s.plan, pending)
}
