package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

func (a *app) historyCommand() *cobra.Command {
	var layout, margin string
	var metrics, failOn, accept []string
	var strict, all, asJSON bool
	cmd := &cobra.Command{
		Use:   "history [SELECT]",
		Short: "Say when results changed, by how much, and what else changed then",
		Long: `List the changes of the selected results, with lasting regressions first. Each has
its date, its size, the movement of the other stores, and what else changed then.
The first change gets a table. Without a clear change, the table compares the
first and the newest results. Sizings get a table of their verdicts.

--notes adds the other tables, the confidence intervals, a command that compares
before and after each change, and a line for each experiment.

A result is the value of a series in one experiment, as in its report; --fail-on
always takes the median. A level is the value at which consecutive results stay
between two changes. Two experiments with repeats can show a change. A change
that all stores share needs 8 results, and so does --fail-on. If nothing changed,
the chance that the command lists any change is below 5 %.

--fail-on exits with code 6 while results are clearly worse than a reference
level, and beyond a threshold. The reference is the best level that lasted for
8 results, or the last one that you accepted with history accept. Write
thresholds as for compare. The exit code is 1 if the newest result is missing
or invalid, if there are too few results, or if nothing of the newest selected
experiment can be judged. It is 7 if one of the newest runs failed verification.
A series that is measured together with a setup named baseline is judged by its
ratio to that setup.`,
		Example: `  benchctl history
  benchctl history store:etcd since:2026-01-01 --margin 10%
  benchctl history --fail-on 'p99>+20%' --format markdown`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			postponeGC()
			if err := checkGateFlags(failOn, accept, strict, layout, asJSON); err != nil {
				return err
			}
			criteria, err := gateCriteria(margin, metrics, failOn, accept)
			if err != nil {
				return err
			}
			criteria.FailOnInconclusive = strict
			return a.history(cmd.Context(), args, criteria, layout, all, asJSON)
		},
	}
	cmd.Flags().StringArrayVar(&failOn, "fail-on", nil, "exit with code 6 while the newest results are clearly worse, and beyond `THRESHOLD` (repeatable)")
	cmd.Flags().StringVar(&margin, "margin", "", "do not list changes smaller than `PERCENT`; print only their number (default 5%)")
	formatFlag(cmd, &layout)
	acceptFlag(cmd.Flags(), &accept)
	inconclusiveFlag(cmd.Flags(), &strict)
	metricFlag(cmd, &metrics, "also search")
	allFlag(cmd, &all)
	a.notesFlag(cmd)
	jsonFlag(cmd, &asJSON)
	cmd.AddCommand(a.acceptCommand(), a.withdrawCommand())
	return cmd
}

func (a *app) readHistory(ctx context.Context, words []string, criteria comparison.Criteria, withSearches bool) (*results.History, error) {
	from, err := a.readArchive(ctx)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	expression, err := selected(ctx, from, words)
	if err != nil {
		return nil, err
	}
	h, err := results.HistoryOf(ctx, from, expression, criteria)
	if err == nil && withSearches {
		err = h.AddSearches(ctx, from, expression, criteria)
	}
	if err != nil {
		return nil, a.explainNoRuns(ctx, from, err)
	}
	a.warnOfUnmatched(ctx, from, h.Missing)
	return h, nil
}

func (a *app) history(ctx context.Context, words []string, criteria comparison.Criteria, layout string, all, asJSON bool) error {
	h, err := a.readHistory(ctx, words, criteria, asJSON)
	if err != nil {
		return err
	}
	noteAge(h.Verdict, h.Until)
	a.setAcceptCommands(h.History, criteria)
	for _, c := range h.Changes {
		if c.ExtraMetric != "" {
			c.AddFlags(" --metric " + c.ExtraMetric)
		}
		c.AddFlags(a.archiveFlag())
	}
	terminal := report.Terminal{More: "--notes"}
	terminal.Plot = "benchctl plot history" + phrase.If(h.Selection != "", " "+escape.Shell(h.Selection)) + a.archiveFlag()
	if a.allNotes {
		terminal.More = ""
	}
	switch document := report.NewHistory(h.History); {
	case asJSON:
		err = report.WriteJSON(a.json, document)
	case layout == "markdown":
		err = terminal.MarkdownHistory(a.stdout, document)
	default:
		err = terminal.PrintHistory(a.page(all || a.allNotes), document)
	}
	if err != nil {
		return err
	}
	return h.Err()
}
