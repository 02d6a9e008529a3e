package reader

import (
	"context"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// readRequired parses the targets of the query, or else reads those of the experiments.
func readRequired(ctx context.Context, m *comparison.Measured, from comparison.Source, needs difference.Needs, ids []int64) error {
	if needs.Targets != "" {
		given, err := difference.ParseTargets(strings.Split(needs.Targets, "\n"))
		m.Required = &comparison.Requirements{Given: given}
		return err
	}
	source, knows := from.(comparison.RequiringSource)
	if !knows {
		return nil
	}
	texts, err := source.Required(ctx, m.ExperimentsToRead(ids)...)
	if err != nil || len(texts) == 0 {
		return err
	}
	m.Required = &comparison.Requirements{Planned: map[int64][]target.Target{}}
	for id, own := range texts {
		// A plan that cannot be understood leads nothing. Judging its experiment reports the error.
		m.Required.Planned[id], _ = difference.ParseTargets(own)
	}
	return nil
}

// readUserOrder reads the experiments, whose plans have the order in which the user listed the sides.
func readUserOrder(ctx context.Context, m *comparison.Measured, from comparison.Source, ids []int64) error {
	source, ok := from.(storeoption.Source)
	if !ok {
		return nil
	}
	experiments, err := source.Experiments(ctx, m.ExperimentsToRead(ids)...)
	m.UserOrder.Experiments = make(map[int64]record.Experiment, len(experiments))
	for _, e := range experiments {
		m.UserOrder.Experiments[e.ID] = e
	}
	return err
}
