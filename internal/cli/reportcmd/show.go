package reportcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/rundetails"
)

// Show returns the command `benchctl show`.
func Show(a *cmdenv.App) *cobra.Command {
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
			id, err := cmdenv.ParseNumber(number)
			if err != nil {
				return cmdenv.Usagef("invalid run %q: want a run number, \"last\" or experiment:NUMBER; `benchctl runs` lists the runs", args[0])
			}
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			if isExperiment {
				return showExperiment(cmd.Context(), a, from, args[0], asJSON)
			}
			if id == cmdenv.Newest {
				if id, _, err = from.Newest(cmd.Context()); err != nil {
					return err
				}
				if id == 0 {
					return a.ExplainNoRuns(cmd.Context(), from, &reader.NoRuns{})
				}
			}
			account, err := from.Account(cmd.Context(), id)
			if err != nil {
				return err
			}
			if account.State == record.Interrupted && account.EndedAt.IsZero() {
				warnOfUnsummarized(a, id)
			}
			if asJSON {
				return printAccounts(a, []record.Account{account})
			}
			return rundetails.ShowRun(a.Stdout, account)
		},
	}
	a.NotesFlag(cmd)
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// showExperiment prints the answer of `report`, or the JSON of `run`. A missed target is no error, as for a single run.
func showExperiment(ctx context.Context, a *cmdenv.App, from *archive.Archive, term string, asJSON bool) error {
	expanded, err := a.Expand(ctx, false, term)
	if err != nil {
		return err
	}
	expression, err := cmdenv.Selected(ctx, from, []string{expanded[0].Text})
	if err != nil {
		return err
	}
	ids, err := cmdenv.ExperimentsByNumber(ctx, a, from, expression)
	if err != nil {
		return err
	}
	q := results.Query{Selection: expression, OverTime: true}
	r, err := results.Of(ctx, from, q)
	if err != nil {
		return a.ExplainNoRuns(ctx, from, err)
	}
	if asJSON {
		return runcmd.WriteExperiment(ctx, a, from, ids[0], r.Comparison, nil)
	}
	if len(r.Workloads) == 0 {
		return fmt.Errorf("there are no results to show: %s", r.WhyEmpty())
	}
	choice, err := lead(ctx, a, from, q, r, a.Stdout, "text")
	if err != nil {
		return err
	}
	err = printReport(ctx, a, from, q, r, choice, "text")
	if err != nil {
		return err
	}
	return printCommands(ctx, a, from, ids[0])
}

// printCommands prints the command of an experiment, and the one that measures it again.
func printCommands(ctx context.Context, a *cmdenv.App, from *archive.Archive, id int64) error {
	e, err := from.Experiment(ctx, id)
	if err != nil {
		return err
	}
	var doc document.Compact
	if e.Command != "" {
		doc = append(doc, document.Paragraph("Its command:"), document.Command(escape.ShellLine(e.Command)))
	}
	if again := nextcommand.Repeat(e, a.ArchivePath); again != "" {
		doc = append(doc, document.Paragraph("To measure it again:"), document.Command(again))
	}
	fmt.Fprintln(a.Stdout)
	return document.Document{doc}.Write(a.Stdout, document.Text)
}
