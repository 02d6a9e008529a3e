package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
)

func (a *app) showCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "show RUN | show experiment:NUMBER",
		Short:   "Show the details of a run, or the results of an experiment",
		Example: "  benchctl show last\n  benchctl show experiment:last",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			number, isExperiment := strings.CutPrefix(args[0], "experiment:")
			if !isExperiment {
				number = strings.TrimPrefix(number, "run:")
			}
			id, err := parseNumber(number)
			if err != nil {
				return usagef("invalid run %q: want a run number, \"last\" or experiment:NUMBER; `benchctl runs` lists the runs", args[0])
			}
			from, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			if isExperiment {
				return a.showExperiment(cmd.Context(), from, args[0], asJSON)
			}
			if id == newest {
				if id, _, err = from.Newest(cmd.Context()); err != nil {
					return err
				}
				if id == 0 {
					return a.explainNoRuns(cmd.Context(), from, &comparison.NoRuns{})
				}
			}
			account, err := from.Account(cmd.Context(), id)
			if err != nil {
				return err
			}
			if account.State == record.Interrupted && account.EndedAt.IsZero() {
				a.warnOfUnsummarized(id)
			}
			if asJSON {
				return a.writeJSON([]record.Account{account})
			}
			return report.Show(a.stdout, account)
		},
	}
	a.notesFlag(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}

// showExperiment prints the answer of `report`, or the JSON of `run`. A missed target is no error, as for a single run.
func (a *app) showExperiment(ctx context.Context, from *archive.Archive, term string, asJSON bool) error {
	expanded, err := a.expand(ctx, false, term)
	if err != nil {
		return err
	}
	expression, err := selected(ctx, from, []string{expanded[0].Text})
	if err != nil {
		return err
	}
	ids, err := a.experimentsByNumber(ctx, from, expression)
	if err != nil {
		return err
	}
	q := results.Query{Selection: expression, OverTime: true}
	r, err := results.Of(ctx, from, q)
	if err != nil {
		return a.explainNoRuns(ctx, from, err)
	}
	if asJSON {
		return a.writeExperiment(ctx, from, ids[0], r.Comparison, nil)
	}
	if len(r.Workloads) == 0 {
		return fmt.Errorf("there are no results to show: %s", r.Nothing())
	}
	choice, err := a.lead(ctx, from, q, r, a.stdout, "text")
	if err != nil {
		return err
	}
	return a.printReport(ctx, from, q, r, choice, "text")
}
