package reportcmd

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// sidesHelp is a paragraph of the commands that have --name.
const sidesHelp = `Stores, versions and labels appear in the order in which SELECT lists them.`

func nameFlag(cmd *cobra.Command, names *[]string) {
	cmd.Flags().StringArrayVar(names, storename.SidesOption, nil,
		"show a store, a version or a label's value under another name, as `SIDE=NAME`, such as etcd/old=Today (repeatable)")
}

// withSides returns a context in which the sides have the order of a selection, and the names of --name.
// `ids` are the runs, if they are known, and `options` are those of a chart file that is redrawn.
func withSides(
	ctx context.Context, a *cmdenv.App, from *archive.Archive, e *selection.Expression, names []string, ids []int64, options map[string]string,
) (context.Context, error) {
	recorded, err := storename.RecordedSides(options)
	if err != nil {
		return nil, cmdenv.Usagef("invalid names in the chart's metadata: plot the chart without --from")
	}
	var runs []*comparison.ComparedRun
	if len(names) > 0 {
		runs, err = runsToName(ctx, from, e, ids)
		if err != nil {
			return nil, a.ExplainNoRuns(ctx, from, err)
		}
	}
	sides := answering.TypedOrder(e)
	sides.Renames, err = resolveSideNames(runs, recorded, names)
	if err != nil {
		return nil, cmdenv.Usagef("--name: %v", err)
	}
	return storename.WithSides(ctx, sides), nil
}

// runsToName reads the settings of the selected runs, including the failed ones, whose stores an answer names too.
func runsToName(ctx context.Context, from *archive.Archive, e *selection.Expression, ids []int64) (runs []*comparison.ComparedRun, err error) {
	if ids == nil {
		ids, _, err = reader.Find(ctx, from, e)
		if err != nil {
			return nil, err
		}
	}
	records, err := from.Compared(ctx, ids...)
	if err != nil {
		return nil, err
	}
	if len(records) == 0 {
		return nil, &reader.NoRuns{}
	}
	for i, r := range records {
		run := &comparison.ComparedRun{Run: &records[i], Setup: &driver.Setup{}}
		err = json.Unmarshal(r.Setup, run.Setup)
		if err != nil {
			return nil, fmt.Errorf("%w: the setup of run %d: %w", comparison.ErrDocument, r.ID, err)
		}
		runs = append(runs, run)
	}
	return runs, nil
}
