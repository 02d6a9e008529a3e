package comparison

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
)

// phaseValueSource is a [Source] that has the values that are measured once per phase. With
// any other source, the metrics that need them have no value.
type phaseValueSource interface {
	PhaseValues(ctx context.Context, ids ...int64) ([]record.PhaseValue, error)
}

// ReadPhaseValues reads the per-phase values of the runs with these ids, or of all runs.
func (m *Measured) ReadPhaseValues(ctx context.Context, from Source, ids []int64) error {
	source, ok := from.(phaseValueSource)
	if !ok {
		return nil
	}
	values, err := source.PhaseValues(ctx, ids...)
	m.Values = map[int64][]record.PhaseValue{}
	for _, v := range values {
		m.Values[v.RunID] = append(m.Values[v.RunID], v)
	}
	return err
}
