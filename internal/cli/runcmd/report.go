package runcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// reportFlag returns the flag that makes a resumed experiment write its report to the same
// file.
func (f *runFlags) reportFlag() string {
	if f.report == "" {
		return ""
	}
	return " --report " + escape.Shell(f.report)
}

// printConclusion prints the results of an experiment. The steps of a search are a result even if it
// has not ended.
func printConclusion(ctx context.Context, a *cmdenv.App, from *archive.Archive, r *results.Result, finished, asJSON bool) error {
	if finished {
		err := r.AddEarlierExecutions(ctx, from)
		if err != nil { // an unreadable earlier experiment must not cost this one its answer
			tables.WriteNotes(a.Stderr, "!", []string{"cannot compare with earlier executions: " + err.Error()})
		}
	}
	k := r.Plan.Kind()
	if !asJSON && !k.Search && r.Remaining > 0 && len(r.Workloads) > 0 {
		fmt.Fprintf(a.Stdout, "Provisional result, from the complete %ss:\n\n", stepNoun(r.Plan))
	}
	if asJSON || !k.OnePager || !finished && !k.Search {
		return printExperiment(ctx, a, from, r, asJSON)
	}
	page, err := onePagerOf(ctx, a, from, r)
	if err != nil {
		return err
	}
	if !k.Judged && page.Review == nil {
		return printExperiment(ctx, a, from, r, false)
	}
	if k.Slides {
		return page.WriteText(a.Screen())
	}
	return errors.Join(page.WriteText(a.Stdout), tables.PrintTargets(a.Stdout, r.Targets))
}

// writeFiles writes the reports, slides and charts of an experiment.
func writeFiles(ctx context.Context, a *cmdenv.App, from *archive.Archive, r *results.Result, finished bool, f *runFlags) (err error) {
	k := r.Plan.Kind()
	file := reportFile(a, r.Plan, f)
	switch {
	case writesSlides(r.Plan.Terms, f) && finished:
		if k.OnePager && f.report != "" {
			err = writeOnePager(ctx, a, from, r, f)
		}
		return errors.Join(err, writeExperimentReport(ctx, a, from, r.Experiment, reportDirectory(a, r.Plan, f)))
	case k.Slides, !k.OnePager:
		return nil
	case k.Search:
		return errors.Join(writeOnePager(ctx, a, from, r, f), drawCapacities(ctx, a, from, r, file))
	case finished, k.Judged && cmdenv.AreFiles([]string{file}): // a pipeline must not post an earlier verdict
		return writeOnePager(ctx, a, from, r, f)
	}
	return nil
}

// writeExperimentReport writes what `benchctl report ID -o DIR` would.
func writeExperimentReport(ctx context.Context, a *cmdenv.App, from *archive.Archive, id int64, dir string) error {
	own, err := selection.Parse(fmt.Sprintf("experiment:%d", id))
	if err != nil {
		return err
	}
	q := results.Query{Selection: own, Contrast: true, Needs: plot.NeedsOf(plot.All...), OverTime: true, Review: reviewtable.Add}
	r, err := results.Of(ctx, from, q)
	if err == nil {
		dir = present.DraftDirectory(a, dir)
		err = present.KeepEarlierReport(ctx, a, from, dir, id)
	}
	if err != nil {
		return err
	}
	if len(r.Workloads) == 0 {
		fmt.Fprintln(a.Stderr, "no report and no slides:", r.WhyEmpty())
		return nil
	}
	return present.WriteReport(ctx, a, from, present.Report{Dir: dir}, q, r)
}

func writeOnePager(ctx context.Context, a *cmdenv.App, from *archive.Archive, r *results.Result, f *runFlags) error {
	page, err := onePagerOf(ctx, a, from, r)
	if err != nil {
		return err
	}
	file := reportFile(a, r.Plan, f)
	written, err := a.WriterFor(f.report)(file, page.WriteMarkdown)
	if err != nil {
		return err
	}
	fmt.Fprintln(a.Stderr, "wrote", written)
	return nil
}

// onePagerOf returns the one-page report of an experiment with a gate or a scorecard.
func onePagerOf(ctx context.Context, a *cmdenv.App, from *archive.Archive, r *results.Result) (_ page.OnePager, err error) {
	page := page.OnePager{
		Title: results.Title(r.Plan), Comparison: r.Comparison,
		Missing: r.Attempts.Missing + r.Attempts.Lost, Violated: r.Attempts.Violated,
	}
	for _, skip := range r.Plan.Skipped {
		page.Notes = append(page.Notes, skip.String())
	}
	if s := r.Plan.Suite; s != nil && len(s.Overridden) > 0 {
		page.Notes = append(page.Notes, "not the standard suite: changed with --"+strings.Join(s.Overridden, ", --"))
	}
	if gate := r.Plan.Gate; gate != nil {
		page.Details = fmt.Sprintf("benchctl compare --explain --by %s --vs %s experiment:%d%s", results.SetupKey, gate.Baseline, r.Experiment, a.ArchiveFlag())
	} else if r.Selected > 0 && len(r.Workloads) > 0 { // a report needs a complete run
		page.Details = fmt.Sprintf("benchctl report experiment:%d -o review%s", r.Experiment, a.ArchiveFlag())
		if !r.Plan.Kind().Judged {
			page.Review, err = reviewtable.OfExperiment(ctx, from, r.Experiment)
		}
	}
	return page, err
}
