package reader

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// HistorySource is a Source that also finds the changes of some runs, as `history` lists them.
type HistorySource interface {
	History(ctx context.Context, ids []int64, e *selection.Expression) (*historygate.History, error)
}

// surveyWith surveys the workloads with the histories of a source, if it has them. `e` filters the operations, or is nil.
func surveyWith(ctx context.Context, c *comparison.Comparison, from comparison.Source, e *selection.Expression) (err error) {
	source, hasHistories := from.(HistorySource)
	for _, w := range c.Workloads {
		if w.Experiments == nil || !hasHistories || w.Experiments.Input.Requested.Pooled {
			continue
		}
		w.Experiments.History = func() comparison.LevelChanges {
			var ids []int64
			for _, r := range w.SelectedRuns {
				ids = append(ids, r.ID)
			}
			slices.Sort(ids)
			var h *historygate.History
			h, err = source.History(ctx, ids, e)
			return cmp.Or(h, &historygate.History{}).LevelChanges()
		}
		w.Experiments.Survey()
		if err != nil {
			return fmt.Errorf("find the changes of %s: %w", w.Ref(), err)
		}
	}
	return nil
}
