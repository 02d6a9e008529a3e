package reportcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	plotpkg "github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

func Report(a *cmdenv.App) *cobra.Command {
	var output, title, versus, margin, layout string
	var metrics, require, sideNames []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "report [SELECT] [-o DIR]",
		Short: "Print a comparison of runs, or write a report for a design review",
		Long: `Print one table that sets the stores side by side, from the newest execution of
compare-stores and the newest sizing. If SELECT leads to other experiments or to
only one, or there are no such suites, print the same answer as run and compare:
a table for the leading workload and for those that you name or list, the main
warnings, and what was omitted. --notes adds every workload, metric and warning.
With -o, write a report with slides and an appendix to a directory, as a single
HTML file and as Markdown.

SELECT is a selection, as in ` + "`benchctl runs`" + `. The default is all complete runs.
` + cmdenv.SidesHelp,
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
			ctx, err := a.WithSides(cmd.Context(), from, expression, sideNames, nil, nil)
			if err != nil {
				return err
			}
			if !asJSON {
				cmd.SetContext(ctx)
			}
			q := results.Query{Selection: expression, Contrast: output != "", Versus: versus, Require: require, OverTime: true}
			q.Review = true
			if q.Criteria, err = cmdenv.CriteriaOf(margin); err != nil {
				return err
			}
			q.Criteria.Metrics = names
			if output != "" || asJSON {
				q.Needs = plotpkg.NeedsOf(plotpkg.All...)
			}
			q.Needs.Metrics = strings.Join(names, ",")
			r, err := results.Of(cmd.Context(), from, q)
			if err != nil {
				return a.ExplainNoRuns(cmd.Context(), from, cmdenv.AsRequireError(err))
			}
			a.WarnOfUnmatched(cmd.Context(), from, r.Missing)
			var choice results.Choice
			if output != "" {
				choice, err = a.Lead(cmd.Context(), from, q, r, a.Stderr, layout)
			} else if !asJSON {
				choice, err = a.Lead(cmd.Context(), from, q, r, a.Stdout, layout)
			}
			switch {
			case err != nil:
				return err
			case len(r.Workloads) == 0 && (len(require) == 0 || output != ""):
				return fmt.Errorf("there is nothing to report: %s", r.WhyEmpty())
			case output != "":
				err = WriteReport(a, cmd.Context(), from, output, title, margin, q, r, choice.Missing)
			case asJSON:
				err = terminal.WriteJSON(a.Json, terminal.Results{Comparison: r.ForJSON(), Scorecard: r.Scorecard()})
			default:
				if len(args) > 0 && asksForOwnAnswers(r) {
					r.Review = nil
				}
				err = printReport(a, cmd.Context(), from, q, r, choice, layout)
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
	cmd.Flags().StringVar(&versus, "vs", "",
		"with -o, use the side with this `VALUE`, such as a store's name, as the baseline (default: as in the terminal)")
	cmdenv.FormatFlag(cmd, &layout)
	cmdenv.MarginFlag(cmd, &margin)
	cmdenv.MetricFlag(cmd, &metrics, "also show")
	cmdenv.NameFlag(cmd, &sideNames)
	a.NotesFlag(cmd)
	cmdenv.RequireFlag(cmd.Flags(), &require)
	cmdenv.JsonFlag(cmd, &asJSON)
	return cmd
}

// asksForOwnAnswers reports whether a selection has only one experiment, or lists more than a comparison and a sizing.
func asksForOwnAnswers(r *results.Result) bool {
	if len(r.SelectedOf()) == 1 {
		return true
	}
	if r.Review == nil || !r.Review.Listed {
		return false
	}
	sources := r.Review.Sources
	return len(r.Review.LeftOut) > 0 || len(sources) != 2 || sources[0].Sizing == sources[1].Sizing
}

// printReport prints a comparison as text or as Markdown.
func printReport(a *cmdenv.App, ctx context.Context, from *archive.Archive, q results.Query, r *results.Result, choice results.Choice, layout string) error {
	c := r.Comparison
	terminal, err := TerminalFor(a, ctx, from, q, r, choice)
	if err != nil {
		return err
	}
	if layout == "markdown" {
		return terminal.MarkdownDifferences(a.Stdout, nil, c)
	}
	page := a.Page(a.AllNotes)
	if len(c.SelectedOf()) == 1 && c.Review == nil && !a.AllNotes {
		page.DefaultWidth = cmdenv.UsualWidth // as `run` printed it
	}
	return terminal.PrintWithTargets(page, c)
}

// WriteReport writes the report and its charts to a directory. The page opens with the `missing` sentences.
func WriteReport(a *cmdenv.App, ctx context.Context, from *archive.Archive, dir, title, margin string, q results.Query, r *results.Result, missing []string) error {
	c := r.Comparison
	metrics := strings.Join(q.Criteria.Metrics, ",")
	drawing := &deck.Drawing{
		From:       from,
		Program:    program(),
		Selection:  c.Selection,
		Versus:     q.Versus,
		Margin:     margin,
		Metric:     metrics,
		Say:        cmdenv.Hinted,
		WithSlides: true,
	}
	again := reportAgain(a, dir, title, q.Versus, margin, metrics, c.Selection, q.Require)
	for _, rename := range storename.SidesFrom(ctx).Renames {
		again += " --name " + escape.Shell(rename.Side()+"="+rename.Name)
	}
	asked := deck.Asked{Title: title, Versus: q.Versus, Archive: a.ArchivePath, Command: again}
	page, err := deck.Page(ctx, from, c, r.Differences, asked, drawing)
	if err != nil {
		return err
	}
	page.Lead = strings.Join(append(missing, page.Lead), " ")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the report directory: %w", err)
	}
	out := reportDirectory{app: a, dir: dir}
	addresses := map[string]string{}
	for _, file := range append(chartFiles(page), drawing.SlideFiles()...) {
		if file.Content == nil {
			out.omitted = append(out.omitted, filepath.Join(dir, file.Name))
			continue
		}
		addresses[file.Name], err = out.write(file.Name, file.Write)
		if err != nil {
			return err
		}
	}
	noteMissingSlides(a, c)
	for _, reason := range drawing.MissingSlides() {
		fmt.Fprintln(a.Stderr, reason)
	}
	relink(page, addresses)
	page.Deck = addresses[page.Deck]
	markdown, err := out.write("report.md", page.WriteMarkdown)
	if err != nil {
		return err
	}
	index, err := out.write("index.html", page.WriteHTML)
	if err != nil {
		return err
	}
	fmt.Fprintln(a.Stderr, "wrote", filepath.Join(dir, index))
	if page.Deck != "" {
		fmt.Fprintln(a.Stderr, "wrote", filepath.Join(dir, page.Deck))
	}
	out.noteFileName(map[string]string{".pdf": page.Deck, ".html": index, ".md": markdown})
	return out.removeOutdated()
}

// chartFiles returns the files of the charts that a page shows.
func chartFiles(page page.Page) (files []deck.SlideFile) {
	for _, section := range page.Sections {
		if section.Figure != nil {
			files = append(files, deck.SlideFile{Name: section.Figure.File, Content: section.Figure.SVG})
		}
	}
	return files
}

// relink points a page at the addresses that its charts and slides were written to.
func relink(page page.Page, addresses map[string]string) {
	for _, section := range page.Sections {
		if section.Figure != nil {
			section.Figure.File = addresses[section.Figure.File]
		}
		if section.Conclusion == nil {
			continue
		}
		for i := range section.Conclusion.Slides {
			slide := &section.Conclusion.Slides[i]
			slide.PNG = addresses[slide.PNG]
			slide.SVG = addresses[slide.SVG]
		}
	}
}

// reportAgain returns the command line that reproduces a report.
func reportAgain(a *cmdenv.App, dir, title, versus, margin, metrics, selection string, require []string) string {
	words := []string{"benchctl", "report"}
	if selection != "" {
		words = append(words, escape.Shell(selection))
	}
	words = append(words, "-o", escape.Shell(dir))
	if title != "" {
		words = append(words, "--title", escape.Shell(title))
	}
	if versus != "" {
		words = append(words, "--vs", escape.Shell(versus))
	}
	if margin != "" {
		words = append(words, "--margin", escape.Shell(margin))
	}
	if metrics != "" {
		words = append(words, "--metric", escape.Shell(metrics))
	}
	for _, target := range require {
		words = append(words, "--require", escape.Shell(target))
	}
	return strings.Join(append(words, "--archive", escape.Shell(a.ArchivePath)), " ")
}
