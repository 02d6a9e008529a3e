package reportcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// lead arranges a result for its answer, and says what the chosen runs lack.
func lead(
	ctx context.Context, a *cmdenv.App, from *archive.Archive, q results.Query, r *results.Result, w io.Writer, layout string,
) (answerchoice.Choice, error) {
	a.NoteOtherBuilds(ctx, from, q.Selection, q.Other)
	choice, err := answerchoice.Lead(ctx, r, from, q)
	if err == nil && layout == "markdown" && len(choice.Missing) > 0 {
		return choice, document.Document{document.Warnings(choice.Missing...), document.Margin{}}.Write(w, document.Markdown)
	}
	tables.WriteNotes(w, "!", choice.Missing)
	return choice, err
}

// reportFlags holds the flags of `report`.
type reportFlags struct {
	output, from, title, versus, margin, layout string
	metrics, require, sideNames, slides         []string
	asJSON                                      bool
}

// Report returns the command `benchctl report`.
func Report(a *cmdenv.App) *cobra.Command {
	var f reportFlags
	cmd := &cobra.Command{
		Use:   "report [SELECT] [-o DIR]",
		Short: "Print a comparison of runs, or write a report for a design review",
		Long: `Print one table with a row for each question and a column for each store. It has
the experiments that you list, or else the newest suites and comparisons. For a
single workload or store, print the same answer as run and compare.

With -o, write the draft of a design review: report.md, its slides and an HTML
page. An edited review is never replaced. See docs/guides/review.md.

SELECT is a selection, as in ` + "`benchctl runs`" + `. See docs/guides/queries.md.
` + sidesHelp,
		Example: `  benchctl report
  benchctl report zookeeper,etcd threads:10 --name zookeeper=Today -o review
  benchctl report workload:create-set-delete --vs etcd -o review
  benchctl report --from review/report.md`,
		RunE: func(cmd *cobra.Command, args []string) error {
			cmdenv.PostponeGC()
			cmd.SetContext(results.JudgeOnce(cmd.Context()))
			if !cmd.Flags().Changed("from") {
				return f.report(cmd, a, args)
			}
			if err := checkFromFlags(cmd, args); err != nil {
				return err
			}
			return reportFrom(cmd, a, f.from, f.slides)
		},
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
	}
	cmd.Flags().StringVarP(&f.output, "output", "o", "", "write the report and its charts to `DIR`")
	cmd.Flags().StringVar(&f.title, "title", "", "with -o, head the first slide with `TITLE`")
	cmd.Flags().StringVar(&f.from, "from", "", "draw the slides and the page again from the edited review `FILE`")
	cmd.Flags().StringSliceVar(&f.slides, "slides", nil, "with -o or --from, choose and order the slides by their `NAMES`, such as review,lock,method")
	cmd.Flags().StringVar(&f.versus, "vs", "",
		"with -o, use the side with this `VALUE`, such as a store's name, as the baseline (default: as in the terminal)")
	cmdenv.FormatFlag(cmd, &f.layout)
	cmdenv.MarginFlag(cmd, &f.margin)
	cmdenv.MetricFlag(cmd, &f.metrics, "also show")
	nameFlag(cmd, &f.sideNames)
	a.NotesFlag(cmd)
	cmdenv.RequireFlag(cmd.Flags(), &f.require)
	cmdenv.JSONFlag(cmd, &f.asJSON)
	return cmd
}

// check rejects the flags that contradict each other.
func (f *reportFlags) check() error {
	err := cmp.Or(cmdenv.CheckOutput("-o", f.output), cmdenv.CheckFormat(f.layout, f.asJSON))
	switch {
	case err != nil:
		return err
	case f.layout != "" && f.output != "":
		return cmdenv.Usagef("--format cannot be used with -o, which writes both index.html and report.md")
	case f.asJSON && f.output != "":
		return cmdenv.Usagef("--json cannot be used with -o, which writes an HTML report")
	case f.versus != "" && f.output == "": // the hint omits the value, which may be that of a secret label
		return cmdenv.Usagef("--vs needs -o: to compare in the terminal, use `benchctl compare --by store --vs STORE`")
	case len(f.slides) > 0 && f.output == "":
		return cmdenv.Usagef("--slides needs -o, which writes the slides")
	case f.margin != "" && f.output == "":
		return cmdenv.Usagef("--margin needs -o: for verdicts in the terminal, use `benchctl compare`")
	case len(f.metrics) > 0 && f.asJSON:
		return cmdenv.Usagef("--metric cannot be used with --json: use `benchctl export --format jsonl`, or `benchctl compare --by KEY --json`")
	}
	return nil
}

func (f *reportFlags) query(expression *selection.Expression) (q results.Query, _ error) {
	names, err := cmdenv.ParseMetrics(f.metrics)
	if err != nil {
		return q, err
	}
	criteria, err := cmdenv.CriteriaOf(f.margin)
	if err != nil {
		return q, err
	}
	criteria.Metrics = names
	q = answering.ReportQuery(expression, criteria)
	q.Contrast = f.output != ""
	q.Versus = f.versus
	q.Require = f.require
	if f.output != "" || f.asJSON {
		q.Needs = plot.NeedsOf(plot.All...)
		q.Needs.Metrics = strings.Join(names, ",")
	}
	return q, nil
}

// report prints the selected runs, or writes the draft of their review.
func (f *reportFlags) report(cmd *cobra.Command, a *cmdenv.App, args []string) error {
	ctx := cmd.Context()
	err := f.check()
	if err != nil {
		return err
	}
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	expression, err := cmdenv.Selected(ctx, from, args)
	if err != nil {
		return err
	}
	q, err := f.query(expression)
	if err != nil {
		return err
	}
	named, err := withSides(ctx, a, from, expression, f.sideNames, nil, nil)
	if err != nil {
		return err
	}
	if !f.asJSON {
		ctx = named
	}
	r, err := results.Of(ctx, from, q)
	if err != nil {
		return a.ExplainNoRuns(ctx, from, cmdenv.AsRequireError(err))
	}
	a.WarnOfUnmatched(ctx, from, r.Missing)
	tables.WriteNotes(a.Stderr, "!", answering.UnmeasuredMetrics(r, q.Criteria.Metrics))
	var choice answerchoice.Choice
	if f.output != "" {
		choice, err = lead(ctx, a, from, q, r, a.Stderr, f.layout)
	} else if !f.asJSON {
		choice, err = lead(ctx, a, from, q, r, a.Stdout, f.layout)
	}
	switch {
	case err != nil:
		return err
	case len(r.Workloads) == 0 && (len(f.require) == 0 || f.output != ""):
		return fmt.Errorf("there is nothing to report: %s", r.WhyEmpty())
	case f.output != "":
		report := present.Report{Dir: f.output, Title: f.title, Margin: f.margin, Slides: f.slides, Missing: choice.Missing}
		err = present.WriteReport(ctx, a, from, report, q, r)
	case f.asJSON:
		err = jsondoc.Write(a.JSON, jsondoc.NewResults(r.ForJSON()))
	default:
		err = printReport(ctx, a, from, q, r, choice, f.layout)
	}
	if err != nil {
		return errors.Join(r.Err(), err) // a missed target keeps its exit code
	}
	return r.Err()
}

// printReport prints a comparison as text or as Markdown.
func printReport(
	ctx context.Context, a *cmdenv.App, from *archive.Archive, q results.Query, r *results.Result, choice answerchoice.Choice, layout string,
) error {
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
