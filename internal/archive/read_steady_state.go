package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Unsettled returns the runs that are known to have been measured before reaching steady
// state. With no ids, it considers all runs.
func (a *Archive) Unsettled(ctx context.Context, ids ...int64) (map[int64]bool, error) {
	const kinds = " kind in ('" + record.WarmUpNotSteady + "', '" + record.StillWarming + "')"
	found := map[int64]bool{}
	err := eventTable.each(ctx, a.reader, whereInAnd("run_id", ids)+kinds, values(ids), func(e *record.Event) error {
		found[e.RunID] = true
		return nil
	})
	return found, explain(a.path, "read events", err)
}
