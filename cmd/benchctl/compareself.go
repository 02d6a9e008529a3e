package main

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

// compareSelf runs an A/A test, which compares identical runs with each other.
func (a *app) compareSelf(ctx context.Context, words []string, asJSON bool) error {
	sides, err := a.expandSides(ctx, words, true, false)
	if err != nil {
		return err
	}
	from, err := a.readArchive(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	expression, err := selected(ctx, from, sides.selections)
	if err != nil {
		return err
	}
	c, err := comparison.Select(ctx, from, expression, comparison.Needs{Latency: true})
	if err != nil {
		return a.explainNoRuns(ctx, from, err)
	}
	a.warnOfUnmatched(ctx, from, c.Missing)
	all, tooFew := c.Self()
	if len(all) == 0 {
		return fmt.Errorf("--self needs at least %d complete runs of the same configuration, and no series has that many", comparison.FewestForSelf)
	}
	if tooFew > 0 {
		report.Notes(a.stderr, "!", []string{fmt.Sprintf("skipped %d series with fewer than %d runs", tooFew, comparison.FewestForSelf)})
	}
	if asJSON {
		return report.WriteJSON(a.json, report.Self{Version: report.DocumentVersion, Selection: c.Selection, Alarms: all})
	}
	return report.PrintSelf(a.stdout, all, c)
}
