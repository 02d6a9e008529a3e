package reportcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// History returns the command `benchctl history`, with its subcommands.
func History(a *cmdenv.App) *cobra.Command {
	var layout, margin string
	var metrics, failOn, accept []string
	var strict, all, asJSON bool
	cmd := &cobra.Command{
		Use:   "history [SELECT]",
		Short: "Say when results changed, by how much, and what else changed then",
		Long: `List the changes of the selected results, with lasting regressions first, and what
else changed at the same time. --notes adds each change's table, confidence
intervals and compare command, and a line for each experiment.

A result is the value of a series in one experiment, and a level is the average
of the results between two changes. Two experiments with repeats can show a change.
A change that all stores share needs 8 results, and so does --fail-on. If nothing
changed, the chance that the command lists any change is below 5 %.

--fail-on exits with code 6 while results are clearly worse than a reference
level, and beyond a threshold. The reference is the best level that lasted for
8 results, or the last level that you accepted with history accept. Write
thresholds as for compare. The exit code is 1 if the newest results are missing,
invalid, too few or not judged, and 7 if one of the newest runs failed
verification. See docs/guides/history.md.`,
		Example: `  benchctl history
  benchctl history store:etcd since:2026-01-01 --margin 10%
  benchctl history --fail-on 'p99>+20%' --format markdown`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			cmdenv.PostponeGC()
			if err := cmdenv.CheckGateFlags(failOn, accept, strict, layout, asJSON); err != nil {
				return err
			}
			criteria, err := cmdenv.GateCriteria(margin, metrics, failOn, accept)
			if err != nil {
				return err
			}
			criteria.FailOnInconclusive = strict
			return history(cmd.Context(), a, args, criteria, layout, all, asJSON)
		},
	}
	cmd.Flags().StringArrayVar(&failOn, "fail-on", nil, "exit with code 6 while the newest results are clearly worse, and beyond `THRESHOLD` (repeatable)")
	cmd.Flags().StringVar(&margin, "margin", "", "do not list changes smaller than `PERCENT`; print only their number (default 5%)")
	cmdenv.FormatFlag(cmd, &layout)
	cmdenv.AcceptFlag(cmd.Flags(), &accept)
	cmdenv.InconclusiveFlag(cmd.Flags(), &strict)
	cmdenv.MetricFlag(cmd, &metrics, "also search")
	cmdenv.AllFlag(cmd, &all)
	a.NotesFlag(cmd)
	cmdenv.JSONFlag(cmd, &asJSON)
	cmd.AddCommand(acceptCommand(a), withdrawCommand(a))
	return cmd
}

func readHistory(ctx context.Context, a *cmdenv.App, words []string, criteria difference.Criteria, asJSON bool) (*results.History, error) {
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	expression, err := cmdenv.Selected(ctx, from, words)
	if err != nil {
		return nil, err
	}
	read := results.HistoryOf
	if asJSON {
		read = results.HistoryForJSON
	}
	h, err := read(ctx, from, expression, criteria)
	if err != nil {
		return nil, a.ExplainNoRuns(ctx, from, err)
	}
	a.WarnOfUnmatched(ctx, from, h.Missing)
	return h, nil
}

func history(ctx context.Context, a *cmdenv.App, words []string, criteria difference.Criteria, layout string, all, asJSON bool) error {
	h, err := readHistory(ctx, a, words, criteria, asJSON)
	if err != nil {
		return err
	}
	noteAge(h.Verdict, h.Until)
	setAcceptCommands(a, h.History, criteria)
	t := present.AnswerStyle(a).History(h)
	switch document := compose.NewHistory(h.History); {
	case asJSON:
		err = jsondoc.Write(a.JSON, jsondoc.NewHistory(h.History))
	case layout == "markdown":
		err = t.MarkdownHistory(a.Stdout, document)
	default:
		err = t.PrintHistory(a.Page(all || a.AllNotes), document)
	}
	if err != nil {
		return err
	}
	return h.Err()
}
