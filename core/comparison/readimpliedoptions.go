package comparison

import (
	"context"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/execution/optiondefaults"
)

// readImpliedOptions takes the source of the runs, followed by that of a baseline archive if they include its runs.
func (m *Measured) readImpliedOptions(ctx context.Context, from ...Source) (err error) {
	m.impliedOptions, err = optiondefaults.Options(ctx, planSources(from), m.Runs)
	return err
}

// planSources reads experiments from sources whose IDs are offset by multiples of runchoice.BaselineOffset.
type planSources []Source

// Experiments implements [optiondefaults.Source].
func (s planSources) Experiments(ctx context.Context, ids ...int64) (all []record.Experiment, _ error) {
	for _, id := range ids {
		at := min(max(id/runchoice.BaselineOffset, 0), int64(len(s)-1))
		source, ok := s[at].(optiondefaults.Source)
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
