// Package shortanswer prepares a comparison for the terminal's short answers.
package shortanswer

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// OmitRepeatedThroughput removes the table of throughput if the conclusion's table of setups has its results.
func OmitRepeatedThroughput(d *comparison.Differences) {
	s := d.Workload.Summary
	sameStores := slices.Contains(d.Keys, "store") || !selection.Varies(d.Workload.Runs, "store")
	if s == nil || s.Differences != d || slices.Contains(d.By, "experiment") || sameStores {
		return
	}
	_, bySetup := finding.Of(s).Claim.(finding.Setups)
	notInSetups := func(row *comparison.Cells) bool { return row.Op != "" && !d.Workload.Answers.Of(row.Phase, row.Op) }
	d.Tables = slices.DeleteFunc(slices.Clone(d.Tables), func(t comparison.Table) bool {
		return bySetup && t.Name == string(workload.FigureThroughput) && !slices.ContainsFunc(t.Rows, notInSetups)
	})
}

// ReadConditions reads what the first line of each workload names. It returns a warning for each failure.
func ReadConditions(ctx context.Context, from comparison.Detailed, c *comparison.Comparison) (warnings []string) {
	for _, l := range c.Workloads {
		err := condition.Read(ctx, from, l)
		if err != nil {
			warnings = append(warnings, "cannot name the options of the stores: "+err.Error())
		}
	}
	return warnings
}
