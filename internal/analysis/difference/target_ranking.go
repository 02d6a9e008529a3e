package difference

import (
	"context"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// ReadRequired parses the targets of the query, or else reads those of the experiments.
func ReadRequired(m *comparison.Measured, ctx context.Context, from comparison.Source, needs Needs, ids []int64) error {
	if needs.Targets != "" {
		given, err := ParseTargets(strings.Split(needs.Targets, "\n"))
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
		m.Required.Planned[id], _ = ParseTargets(own)
	}
	return nil
}
