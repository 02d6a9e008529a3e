package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/escape"
)

// checkReport checks that the report can be written, before the runs start.
func (a *app) checkReport(terms experiment.Terms, f *runFlags) error {
	switch k := terms.Kind(); {
	case k.Slides && !k.OnePager:
		return checkReportDirectory(f.report)
	case !k.OnePager && f.report != "":
		return usagef("--report needs a suite, or an experiment file with `scorecard`, `fail_on`, `raise` or `sizing`: otherwise use `benchctl report -o DIR`")
	case f.report != "" && (f.report == a.archivePath || sameFile(f.report, a.archivePath)):
		return usagef("--report %s is the archive: name another file", f.report)
	}
	return checkWritable("--report", f.report)
}

// checkReportDirectory checks that the directory in --report exists, or can be created.
func checkReportDirectory(dir string) error {
	if dir == "" {
		return nil
	}
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return checkWritable("--report", strings.TrimRight(dir, "/"))
	case !info.IsDir():
		return usagef("--report %s is a file, but the HTML report of this experiment needs a directory", dir)
	}
	return checkWritable("--report", dir+"/index.html")
}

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

// reportDirectory returns the directory for an experiment's HTML report and slides.
func (a *app) reportDirectory(plan *experiment.Plan, f *runFlags) string {
	if k := plan.Kind(); k.OnePager { // --report names that page
		return strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath)) + "-" + format.FileName(k.Listed)
	}
	return cmp.Or(f.report, strings.TrimSuffix(a.reportFile(plan, f), ".md"))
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

// reportFile returns the file for the report of a gate or scorecard.
func (a *app) reportFile(plan *experiment.Plan, f *runFlags) string {
	return cmp.Or(f.report, strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath))+"-"+format.FileName(cmp.Or(plan.Name, "capacity"))+".md")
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
