package reportcmd

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// compareSelf runs an A/A test, which compares identical runs with each other.
func compareSelf(ctx context.Context, a *cmdenv.App, words []string, asJSON bool) error {
	sides, err := a.ExpandSides(ctx, words, true, false)
	if err != nil {
		return err
	}
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	expression, err := cmdenv.Selected(ctx, from, sides.Selections)
	if err != nil {
		return err
	}
	c, err := reader.Select(ctx, from, expression, difference.Needs{Latency: true})
	if err != nil {
		return a.ExplainNoRuns(ctx, from, err)
	}
	a.WarnOfUnmatched(ctx, from, c.Missing)
	all, tooFew := difference.CompareWithSelf(c)
	if len(all) == 0 {
		return fmt.Errorf("--self needs at least %d complete runs of the same configuration, and no series has that many", difference.FewestForSelf)
	}
	if tooFew > 0 {
		tables.WriteNotes(a.Stderr, "!", []string{fmt.Sprintf("skipped %d series with fewer than %d runs", tooFew, difference.FewestForSelf)})
	}
	if asJSON {
		return jsondoc.Write(a.JSON, jsondoc.SelfTest{Version: jsondoc.Version, Selection: c.Selection, Alarms: moreslices.Map(all, jsondoc.NewFalseAlarms)})
	}
	return tables.PrintFalsePositives(a.Stdout, all, c)
}
