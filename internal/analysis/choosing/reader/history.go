package reader

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// History reads the selected runs and returns their history, with a verdict if the criteria have
// thresholds. It also returns the selection terms that no run matches.
func History(ctx context.Context, c difference.Criteria, from comparison.Source, e *selection.Expression) (*historygate.History, []selection.Missing, error) {
	ids, missing, err := Find(ctx, from, e)
	if err != nil {
		return nil, nil, err
	}
	m := comparison.Measured{Latency: true, Lost: slices.Contains(e.Keys(), selection.Lost)}
	if e.OfOperations() {
		m.Keep = rowsOf(e)
	}
	needs := c.Needs()
	needs.Gated = needs.Gated || c.Nightly
	if err := read(ctx, &m, from, needs, ids); err != nil {
		return nil, nil, err
	}
	if err := m.CheckDeclared(ctx, from); err != nil {
		return nil, nil, err
	}
	if source, ok := from.(historygate.OverTimeSource); ok {
		m.OverTime = source.OverTime()
	}
	omitted := 0
	if c.Nightly || len(c.Thresholds) > 0 {
		if omitted, err = historygate.OmitSearches(ctx, &m, from, e); err != nil {
			return nil, nil, err
		}
		if err := m.ReadScopes(ctx, from, e); err != nil {
			return nil, nil, err
		}
	}
	h, err := historygate.OfMeasured(c, m, e.String())
	if err == nil && omitted > 0 {
		h.Notes = append(h.Notes, "omitted: "+format.Count(omitted, "run")+" of bisections, capacity searches and sizing experiments, "+
			"which are gated only if they are selected")
	}
	return h, missing, err
}
