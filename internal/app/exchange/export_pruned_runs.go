package exchange

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// readsSamples reports whether an export needs the samples of its runs.
func (f Format) readsSamples(of Of) bool { return of == Samples || f == HDRLog && of == Seconds }

// omitPruned returns the IDs of the runs whose samples were not pruned.
func omitPruned(ctx context.Context, from *archive.Archive, ids []int64) ([]int64, error) {
	pruned := map[int64]bool{}
	for some := range slices.Chunk(ids, batch) {
		runs, err := from.Runs(ctx, some...)
		if err != nil {
			return nil, err
		}
		for i := range runs {
			pruned[runs[i].ID] = !runs[i].PrunedAt.IsZero()
		}
	}
	return moreslices.Filter(ids, func(id int64) bool { return !pruned[id] }), nil
}
