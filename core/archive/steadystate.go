package archive

import (
	"context"

	"github.com/benchctl/benchctl/core/record"
)

// Unsettled returns those of the given runs (or of all) that are known not to have been measured
// at steady state.
func (a *Archive) Unsettled(ctx context.Context, ids ...int64) (map[int64]bool, error) {
	const kinds = " kind in ('" + record.WarmUpNotSteady + "', '" + record.StillWarming + "')"
	found := map[int64]bool{}
	err := eventTable.each(ctx, a.reader, amongAnd("run_id", ids)+kinds, values(ids), func(e *record.Event) error {
		found[e.RunID] = true
		return nil
	})
	return found, explain(a.path, "read events", err)
}
