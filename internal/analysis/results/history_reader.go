package results

import (
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// HistoryReader reads the results of whole experiments, as a history has them.
type HistoryReader struct {
	reader    *resultReader
	occasions map[int64][]*occasion // by experiment, the oldest first
}

// NewHistoryReader returns a reader for those of some experiments that can have a lead or a candidate.
func NewHistoryReader(ctx context.Context, from *archive.Archive, experiments []archive.DerivedExperiment) (*HistoryReader, error) {
	occasions, err := occasionsWithRows(ctx, from, experiments)
	return &HistoryReader{newResultReader(from, nil), occasions}, err
}

// RunCounts returns the number of runs in each session of an experiment. Only an import has several sessions.
func (r *HistoryReader) RunCounts(experiment int64) []int {
	return moreslices.Map(r.occasions[experiment], func(o *occasion) (runs int) {
		for _, ids := range o.runs {
			runs += len(ids)
		}
		return runs
	})
}

// Each visits the results of an experiment, in the order of its sessions and then of the workloads' names.
func (r *HistoryReader) Each(ctx context.Context, experiment int64, visit func(*history.Measurement)) error {
	for _, o := range r.occasions[experiment] {
		all, err := r.reader.read(ctx, o)
		if err != nil {
			return err
		}
		slices.SortFunc(all, func(a, b *history.Measurement) int { return strings.Compare(a.Workload, b.Workload) })
		for _, result := range all {
			visit(result)
		}
	}
	return nil
}

// occasionsWithRows returns the occasions of those experiments that can have a lead or a candidate, the oldest first.
func occasionsWithRows(ctx context.Context, from *archive.Archive, experiments []archive.DerivedExperiment) (map[int64][]*occasion, error) {
	searches, err := from.CapacitySearches(ctx)
	if err != nil {
		return nil, err
	}
	wanted := map[int64][]*occasion{}
	for _, e := range experiments {
		if e.Sides > 1 || slices.Contains(searches, e.ID) {
			wanted[e.ID] = nil
		}
	}
	if len(wanted) == 0 {
		return nil, nil
	}
	occasions, err := occasionsOf(ctx, from, nil)
	for _, o := range slices.Backward(occasions) {
		earlier, isWanted := wanted[o.experiment]
		if isWanted {
			wanted[o.experiment] = append(earlier, o)
		}
	}
	return wanted, err
}
