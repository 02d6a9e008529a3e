package condition

import (
	"context"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
)

// ViolatedInReview returns the experiments in which a run violated a guarantee.
func ViolatedInReview(ctx context.Context, from *archive.Archive) (map[int64]bool, error) {
	verified, err := from.Verified(ctx)
	if err != nil {
		return nil, err
	}
	experiments := map[int64]bool{}
	for id, result := range verified {
		if result != record.Violated {
			continue
		}
		run, err := from.Run(ctx, id)
		if err != nil {
			return nil, err
		}
		experiments[run.Experiment] = true
	}
	return experiments, nil
}
