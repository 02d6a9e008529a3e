package comparison

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// ReadImpliedOptions takes the source of the runs, followed by that of a baseline archive if they include its runs.
func (m *Measured) ReadImpliedOptions(ctx context.Context, from ...Source) (err error) {
	m.impliedOptions, err = storeoption.Implied(ctx, PlanSources(from), m.Runs)
	return err
}

// PlanSources reads experiments from sources whose IDs are offset by multiples of runchoice.BaselineOffset.
type PlanSources []Source

// Experiments implements [storeoption.Source].
func (s PlanSources) Experiments(ctx context.Context, ids ...int64) (all []record.Experiment, _ error) {
	for _, id := range ids {
		at := min(max(id/runchoice.BaselineOffset, 0), int64(len(s)-1))
		source, ok := s[at].(storeoption.Source)
		if !ok {
			continue
		}
		found, err := source.Experiments(ctx, id-at*runchoice.BaselineOffset)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}
