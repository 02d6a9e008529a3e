package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// InSameRounds narrows some series to the rounds that measured all of them, because the machine's speed drifts
// between rounds. A series may be nil, and becomes nil if no round is left. Imports and series of different
// experiments have no rounds to share, and stay as they are.
func InSameRounds(w *comparison.Workload, all []*comparison.Series) []*comparison.Series {
	measured := 0
	inRound := map[Block]int{}
	inExperiment := map[int64]int{}
	for _, s := range all {
		if s == nil || s.Rows[0].ShowsTrend { // the default of a sweep keeps the value of the headline
			continue
		}
		for _, r := range s.Rows { // a count keeps up with `measured` until a series is missing
			if r.Origin != nil {
				return all
			}
			if inRound[BlockOf(r.ComparedRun)] == measured {
				inRound[BlockOf(r.ComparedRun)]++
			}
			if inExperiment[r.Experiment] == measured {
				inExperiment[r.Experiment]++
			}
		}
		measured++
	}
	inSharedExperiment := func(r *comparison.Row) bool { return inExperiment[r.Experiment] == measured }
	narrowed := slices.Clone(all)
	for i, s := range all {
		if s != nil && !s.Rows[0].ShowsTrend && slices.ContainsFunc(s.Rows, inSharedExperiment) {
			narrowed[i] = withoutRows(w, s, func(r *comparison.Row) bool { return inRound[BlockOf(r.ComparedRun)] < measured })
		}
	}
	return narrowed
}

// withoutRows returns the series itself if no row is omitted, and nil if all are.
func withoutRows(w *comparison.Workload, s *comparison.Series, omitted func(*comparison.Row) bool) *comparison.Series {
	if !slices.ContainsFunc(s.Rows, omitted) {
		return s
	}
	rows := moreslices.Filter(s.Rows, func(r *comparison.Row) bool { return !omitted(r) })
	if len(rows) == 0 {
		return nil
	}
	return w.Narrowed(s, rows)
}
