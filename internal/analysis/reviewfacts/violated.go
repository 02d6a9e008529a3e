package reviewfacts

import (
	"context"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/record"
)

// Violated returns the experiments in which a run violated a guarantee.
func Violated(ctx context.Context, from *archive.Archive) (map[int64]bool, error) {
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
