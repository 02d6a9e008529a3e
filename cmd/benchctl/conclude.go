package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/escape"
)

// hasReport reports whether an experiment ends with a one-page report.
func hasReport(t experiment.Terms) bool {
	return t.Scorecard || t.Gate != nil || t.Capacity != nil || t.Sizing != nil
}

// checkReport checks that the report can be written, before the runs start.
func (a *app) checkReport(terms experiment.Terms, f *runFlags) error {
	switch {
	case terms.Budget > 0:
		return checkReportDirectory(f.report)
	case !hasReport(terms) && f.report != "":
		return usagef("--report needs a suite, or an experiment file with `scorecard`, `fail_on`, `raise` or `sizing`: otherwise use `benchctl report -o DIR`")
	case f.report != "" && (f.report == a.archivePath || sameFile(f.report, a.archivePath)):
		return usagef("--report %s is the archive: name another file", f.report)
	}
	return checkWritable("--report", f.report)
}

// reportFlag returns the flag that makes a resumed experiment write its report to the same
// file.
func (f *runFlags) reportFlag() string {
	if f.report == "" {
		return ""
	}
	return " --report " + escape.Shell(f.report)
}

// conclude prints the results of an experiment. If the experiment has no runs left to execute,
// it also writes the report of a gate or scorecard.
func (a *app) conclude(ctx context.Context, from *archive.Archive, r *results.Result, finished bool, f *runFlags) (err error) {
	if r.Plan.Sizing != nil {
		return a.concludeSizing(ctx, from, r, finished, f)
	}
	if r.Plan.Budget > 0 {
		return a.concludeHeadline(ctx, from, r, finished, f)
	}
	searched := r.Plan.Capacity != nil // its steps so far are a result too
	if !hasReport(r.Plan.Terms) || !finished && !searched {
		return a.printExperiment(ctx, from, r, f.asJSON)
	}
	page := a.onePagerOf(r)
	if f.asJSON || r.Plan.Gate == nil && page.Scorecard == nil && !searched {
		err = a.printExperiment(ctx, from, r, f.asJSON)
	} else if err = page.WriteText(a.stdout); err == nil {
		err = report.PrintTargets(a.stdout, r.Targets)
	}
	err = errors.Join(err, a.writeOnePager(page, r.Plan, f))
	if searched {
		err = errors.Join(err, a.drawCapacities(ctx, from, r, a.reportFile(r.Plan, f)))
	}
	return err
}

// reportFile returns the file for the report of a gate or scorecard.
func (a *app) reportFile(plan *experiment.Plan, f *runFlags) string {
	return cmp.Or(f.report, strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath))+"-"+format.FileName(cmp.Or(plan.Name, "capacity"))+".md")
}

func (a *app) writeOnePager(page report.OnePager, plan *experiment.Plan, f *runFlags) error {
	file := a.reportFile(plan, f)
	written, err := a.writerFor(f.report)(file, page.WriteMarkdown)
	if err != nil {
		return err
	}
	fmt.Fprintln(a.stderr, "wrote", written)
	if plan.Gate != nil && written != file { // a pipeline would post the wrong verdict
		return fmt.Errorf("%s does not hold this gate's verdict: remove the file, or let benchctl replace it with --report %s", file, escape.Shell(file))
	}
	return nil
}

// replaceStaleReport overwrites the report of an earlier experiment after a gate has ended
// early, so that a pipeline cannot post the earlier verdict.
func (a *app) replaceStaleReport(r *results.Result, f *runFlags) error {
	file := a.reportFile(r.Plan, f)
	if r.Plan.Gate == nil || !areFiles([]string{file}) {
		return nil
	}
	return a.writeOnePager(a.onePagerOf(r), r.Plan, f)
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
		page.Details = fmt.Sprintf("benchctl report experiment:%d -o review%s", r.Experiment, a.archiveFlag())
		if r.Plan.Capacity == nil && r.Plan.Sizing == nil {
			page.Scorecard = r.Scorecard()
		}
	}
	return page
}
