package reportcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// lead arranges a result for its answer, and says what the chosen runs lack.
func lead(ctx context.Context, a *cmdenv.App, from *archive.Archive, q results.Query, r *results.Result, w io.Writer, layout string) (results.Choice, error) {
	a.NoteOtherBuilds(ctx, from, q.Selection, q.Other)
	choice, err := r.Lead(ctx, from, q)
	if err == nil && layout == "markdown" && len(choice.Missing) > 0 {
		return choice, document.Document{document.Warnings(choice.Missing...), document.Margin{}}.Write(w, document.Markdown)
	}
	tables.WriteNotes(w, "!", choice.Missing)
	return choice, err
}

// Report returns the command `benchctl report`.
func Report(a *cmdenv.App) *cobra.Command {
	var output, title, versus, margin, layout string
	var metrics, require, sideNames, slides []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "report [SELECT] [-o DIR]",
		Short: "Print a comparison of runs, or write a report for a design review",
		Long: `Print one table with a row for each question and a column for each store. It has
the experiments that you list, or else the newest suites and comparisons. If
SELECT leads to one workload or one store, print the same answer as run and
compare.
With -o, write a report with slides and an appendix to a directory, as a single
HTML file and as Markdown.

SELECT is a selection, as in ` + "`benchctl runs`" + `. The default is all complete runs.
` + sidesHelp,
		Example: `  benchctl report
  benchctl report zookeeper,etcd threads:10 --name zookeeper=Today -o review
  benchctl report workload:create-set-delete --vs etcd -o review`,
		RunE: func(cmd *cobra.Command, args []string) error {
			cmdenv.PostponeGC()
			if err := cmdenv.CheckOutput("-o", output); err != nil {
				return err
			}
			if err := cmdenv.CheckFormat(layout, asJSON); err != nil {
				return err
			}
			if layout != "" && output != "" {
				return cmdenv.Usagef("--format cannot be used with -o, which writes both index.html and report.md")
			}
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := cmdenv.Selected(cmd.Context(), from, args)
			if err != nil {
				return err
			}
			if asJSON && output != "" {
				return cmdenv.Usagef("--json cannot be used with -o, which writes an HTML report")
			}
			if versus != "" && output == "" {
				return cmdenv.Usagef("--vs needs -o: to compare in the terminal, use `benchctl compare --by store --vs %s`", escape.Shell(versus))
			}
			if len(slides) > 0 && output == "" {
				return cmdenv.Usagef("--slides needs -o, which writes the slides")
			}
			if margin != "" && output == "" {
				return cmdenv.Usagef("--margin needs -o: for verdicts in the terminal, use `benchctl compare`")
			}
			names, err := cmdenv.ParseMetrics(metrics)
			if err != nil {
				return err
			}
			if len(names) > 0 && asJSON {
				return cmdenv.Usagef("--metric cannot be used with --json: use `benchctl export --format jsonl`, or `benchctl compare --by KEY --json`")
			}
			ctx, err := withSides(cmd.Context(), a, from, expression, sideNames, nil, nil)
			if err != nil {
				return err
			}
			if !asJSON {
				cmd.SetContext(ctx)
			}
			criteria, err := cmdenv.CriteriaOf(margin)
			if err != nil {
				return err
			}
			criteria.Metrics = names
			q := answering.ReportQuery(expression, criteria)
			q.Contrast = output != ""
			q.Versus = versus
			q.Require = require
			if output != "" || asJSON {
				q.Needs = plot.NeedsOf(plot.All...)
				q.Needs.Metrics = strings.Join(names, ",")
			}
			r, err := results.Of(cmd.Context(), from, q)
			if err != nil {
				return a.ExplainNoRuns(cmd.Context(), from, cmdenv.AsRequireError(err))
			}
			a.WarnOfUnmatched(cmd.Context(), from, r.Missing)
			tables.WriteNotes(a.Stderr, "!", answering.UnmeasuredMetrics(r, names))
			var choice results.Choice
			if output != "" {
				choice, err = lead(cmd.Context(), a, from, q, r, a.Stderr, layout)
			} else if !asJSON {
				choice, err = lead(cmd.Context(), a, from, q, r, a.Stdout, layout)
			}
			switch {
			case err != nil:
				return err
			case len(r.Workloads) == 0 && (len(require) == 0 || output != ""):
				return fmt.Errorf("there is nothing to report: %s", r.WhyEmpty())
			case output != "":
				report := present.Report{Dir: output, Title: title, Margin: margin, Slides: slides, Missing: choice.Missing}
				err = present.WriteReport(cmd.Context(), a, from, report, q, r)
			case asJSON:
				err = terminal.WriteJSON(a.JSON, r.ForJSON())
			default:
				err = printReport(cmd.Context(), a, from, q, r, choice, layout)
			}
			if err != nil {
				return errors.Join(r.Err(), err) // a missed target keeps its exit code
			}
			return r.Err()
		},
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "write the report and its charts to `DIR`")
	cmd.Flags().StringVar(&title, "title", "", "replace the report's `TITLE`")
	cmd.Flags().StringSliceVar(&slides, "slides", nil, "with -o, choose and order the slides by their `NAMES`, such as review,lock,method")
	cmd.Flags().StringVar(&versus, "vs", "",
		"with -o, use the side with this `VALUE`, such as a store's name, as the baseline (default: as in the terminal)")
	cmdenv.FormatFlag(cmd, &layout)
	cmdenv.MarginFlag(cmd, &margin)
	cmdenv.MetricFlag(cmd, &metrics, "also show")
	nameFlag(cmd, &sideNames)
	a.NotesFlag(cmd)
	cmdenv.RequireFlag(cmd.Flags(), &require)
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// printReport prints a comparison as text or as Markdown.
func printReport(ctx context.Context, a *cmdenv.App, from *archive.Archive, q results.Query, r *results.Result, choice results.Choice, layout string) error {
	doc, err := present.AnswerStyle(a).Report(ctx, answering.Answer{From: from, Query: q, Result: r, Choice: choice})
	if err != nil {
		return err
	}
	if layout == "markdown" {
		return doc.Write(a.Stdout, document.Markdown)
	}
	page := a.Page(a.AllNotes)
	if len(r.SelectedOf()) == 1 && r.Review == nil && !a.AllNotes {
		page.DefaultWidth = cmdenv.UsualWidth // as `run` printed it
	}
	return doc.Write(page, document.Text)
}
