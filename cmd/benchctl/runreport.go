package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/escape"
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
func (a *app) printConclusion(ctx context.Context, from *archive.Archive, r *results.Result, finished, asJSON bool) error {
	if finished {
		err := r.AddEarlierExecutions(ctx, from)
		if err != nil { // an unreadable earlier experiment must not cost this one its answer
			report.Notes(a.stderr, "!", []string{"cannot compare with earlier executions: " + err.Error()})
		}
	}
	k := r.Plan.Kind()
	if !asJSON && !k.Search && r.Remaining > 0 && len(r.Workloads) > 0 {
		fmt.Fprintf(a.stdout, "Provisional result, from the complete %ss:\n\n", stepNoun(r.Plan))
	}
	if asJSON || !k.OnePager || !finished && !k.Search {
		return a.printExperiment(ctx, from, r, asJSON)
	}
	page := a.onePagerOf(r)
	if !k.Judged && page.Scorecard == nil {
		return a.printExperiment(ctx, from, r, false)
	}
	if k.Slides {
		return page.WriteText(a.screen())
	}
	return errors.Join(page.WriteText(a.stdout), report.PrintTargets(a.stdout, r.Targets))
}

// writeFiles writes the reports, slides and charts of an experiment.
func (a *app) writeFiles(ctx context.Context, from *archive.Archive, r *results.Result, finished bool, f *runFlags) (err error) {
	k := r.Plan.Kind()
	file := a.reportFile(r.Plan, f)
	switch {
	case k.Slides && finished:
		if k.OnePager && f.report != "" {
			err = a.writeOnePager(r, f)
		}
		return errors.Join(err, a.writeExperimentReport(ctx, from, r.Experiment, a.reportDirectory(r.Plan, f)))
	case k.Slides, !k.OnePager:
		return nil
	case k.Search:
		return errors.Join(a.writeOnePager(r, f), a.drawCapacities(ctx, from, r, file))
	case finished, k.Judged && areFiles([]string{file}): // a pipeline must not post an earlier verdict
		return a.writeOnePager(r, f)
	}
	return nil
}

// writeExperimentReport writes what `benchctl report ID -o DIR` would.
func (a *app) writeExperimentReport(ctx context.Context, from *archive.Archive, id int64, dir string) error {
	own, err := selection.Parse(fmt.Sprintf("experiment:%d", id))
	if err != nil {
		return err
	}
	q := results.Query{Selection: own, Contrast: true, Needs: kinds.NeedsOf(kinds.All...), OverTime: true, Review: true}
	r, err := results.Of(ctx, from, q)
	if err == nil {
		err = a.keepEarlierReport(ctx, from, dir, id)
	}
	if err != nil {
		return err
	}
	if len(r.Workloads) == 0 {
		fmt.Fprintln(a.stderr, "no report and no slides:", r.Nothing())
		return nil
	}
	return a.writeReport(ctx, from, dir, "", "", q, r, nil)
}

func (a *app) writeOnePager(r *results.Result, f *runFlags) error {
	file := a.reportFile(r.Plan, f)
	written, err := a.writerFor(f.report)(file, a.onePagerOf(r).WriteMarkdown)
	if err != nil {
		return err
	}
	fmt.Fprintln(a.stderr, "wrote", written)
	return nil
}

// onePagerOf returns the one-page report of an experiment with a gate or a scorecard.
func (a *app) onePagerOf(r *results.Result) report.OnePager {
	page := report.OnePager{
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
		page.Details = fmt.Sprintf("benchctl compare --explain --by %s --vs %s experiment:%d%s", results.SetupKey, gate.Baseline, r.Experiment, a.archiveFlag())
	} else if r.Selected > 0 {
		if len(r.Workloads) > 0 { // a report needs a complete run
			page.Details = fmt.Sprintf("benchctl report experiment:%d -o review%s", r.Experiment, a.archiveFlag())
		}
		if !r.Plan.Kind().Search {
			page.Scorecard = r.Scorecard()
		}
	}
	return page
}
