package reader

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
)

// textSource is a Source whose experiments have their own texts of workloads.
type textSource interface {
	WorkloadTexts(ctx context.Context, experiments ...int64) (record.WorkloadTexts, error)
}

// readWorkloads returns the workloads with the texts of the newest experiments among the runs. An import has no text,
// so a selection of imports gets the newest texts of the archive.
func readWorkloads(ctx context.Context, m *comparison.Measured, from comparison.Source) ([]record.Workload, error) {
	workloads, err := from.Workloads(ctx)
	source, ok := from.(textSource)
	if err != nil || !ok {
		return workloads, err
	}
	measured := map[int64]bool{}
	hasDefinition := false
	for i := range m.Runs {
		r := &m.Runs[i]
		hasDefinition = hasDefinition || r.WorkloadVersion > 0
		if r.Origin == nil {
			measured[r.Experiment] = true
		}
	}
	if !hasDefinition {
		return workloads, nil
	}
	texts, err := source.WorkloadTexts(ctx, slices.Sorted(maps.Keys(measured))...)
	return texts.Apply(workloads), err
}
