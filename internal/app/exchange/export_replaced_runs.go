package exchange

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
)

// omitReplaced returns the IDs without the runs that a later attempt among them replaces.
func omitReplaced(ctx context.Context, from *archive.Archive, ids []int64) ([]int64, error) {
	var attempts design.Attempts
	for some := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(ids))), batch) {
		runs, err := from.Compared(ctx, some...)
		if err != nil {
			return nil, err
		}
		for i := range runs {
			attempts.Add(&runs[i])
		}
	}
	return moreslices.Filter(ids, func(id int64) bool { return !attempts.Replaced(id) }), nil
}
