package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/escape"
)

// hasReport reports whether an experiment ends with a one-page report.
func hasReport(plan *experiment.Plan) bool { return plan.Scorecard || plan.Gate != nil }

// checkReport checks that the report can be written, before the runs start.
func (a *app) checkReport(plan *experiment.Plan, f *runFlags) error {
	switch {
	case !hasReport(plan) && f.report != "":
		return usagef("--report needs a suite, or an experiment file with `scorecard` or `fail_on`: otherwise use `benchctl report -o DIR`")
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

// gatesOf parses the thresholds of a gate, which may be nil.
func gatesOf(gate *experiment.Gate) (map[string][]comparison.Threshold, error) {
	if gate == nil {
		return nil, nil
	}
	thresholds := map[string][]comparison.Threshold{}
	for _, ref := range slices.Sorted(maps.Keys(gate.FailOn)) {
		for _, text := range gate.FailOn[ref] {
			threshold, err := comparison.ParseThreshold(text)
			if err != nil {
				return nil, fmt.Errorf("fail_on of %s: %w", ref, err)
			}
			thresholds[ref] = append(thresholds[ref], threshold)
		}
	}
	return thresholds, nil
}

// conclude prints the results of an experiment that has no runs left to execute. The report
// and the error depend only on the archive, so they are the same after a resume.
func (a *app) conclude(ctx context.Context, from *archive.Archive, plan *experiment.Plan, id int64, f *runFlags) (targets []comparison.TargetResult, err error) {
	if !hasReport(plan) {
		return a.printExperiment(ctx, from, plan, id, f.asJSON)
	}
	page, err := onePagerOf(ctx, from, plan, id)
	if err != nil {
		return nil, err
	}
	judge := a.score
	if plan.Gate != nil {
		judge = a.gate
	}
	verdict, err := judge(ctx, from, plan, id, &page)
	if err != nil {
		return nil, err
	}
	if page.Violated > 0 {
		verdict = errors.Join(verdict, fmt.Errorf("in %s, %w", format.Count(page.Violated, "run"), experiment.ErrViolated))
	}
	if f.asJSON || page.Gate == nil && page.Scorecard == nil {
		targets, err = a.printExperiment(ctx, from, plan, id, f.asJSON)
	} else {
		targets, err = a.printOnePager(ctx, from, plan, page)
	}
	file := f.report
	if file == "" {
		file = strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath)) + "-" + format.FileName(plan.Name) + ".md"
	}
	if writeErr := create(file, page.WriteMarkdown); writeErr != nil {
		return targets, errors.Join(verdict, err, writeErr)
	}
	fmt.Fprintln(a.stderr, "wrote", file)
	return targets, errors.Join(verdict, err)
}

// printOnePager prints a report, and then the results of any absolute targets.
func (a *app) printOnePager(ctx context.Context, from *archive.Archive, plan *experiment.Plan, page report.OnePager) ([]comparison.TargetResult, error) {
	c := page.Comparison
	if err := page.WriteText(a.stdout); err != nil || c == nil {
		return nil, err
	}
	if err := c.JudgeTargets(ctx, from, plan.Require); err != nil {
		return nil, err
	}
	return c.Targets, report.PrintTargets(a.stdout, c.Targets)
}

// onePagerOf creates a one-page report and fills in the facts about the experiment and its
// runs.
func onePagerOf(ctx context.Context, from *archive.Archive, plan *experiment.Plan, id int64) (report.OnePager, error) {
	page := report.OnePager{Title: plan.Title(), Notes: skipNotes(plan.Skipped)}
	if s := plan.Suite; s != nil {
		page.Title = s.Ref + ", " + s.Form
		if len(s.Overridden) > 0 {
			page.Notes = append(page.Notes, "not the standard suite: changed with --"+strings.Join(s.Overridden, ", --"))
		}
	}
	runs, err := from.RunsOf(ctx, id)
	if err != nil || len(runs) == 0 {
		return page, err
	}
	ids, settled := make([]int64, len(runs)), map[int]bool{}
	for i, run := range runs {
		ids[i] = run.ID
		settled[run.Position] = settled[run.Position] || run.State == record.Complete
	}
	verdicts, err := from.Verdicts(ctx, ids...)
	if err != nil {
		return page, err
	}
	for _, run := range runs {
		if slices.ContainsFunc(verdicts, func(v record.Verdict) bool { return v.RunID == run.ID && v.Result == record.Violated }) {
			page.Violated++
			settled[run.Position] = true
		}
	}
	for _, run := range plan.Runs {
		if !settled[run.Position] {
			page.Missing++
		}
	}
	return page, nil
}

// score adds the scorecard to the report.
func (a *app) score(ctx context.Context, from *archive.Archive, _ *experiment.Plan, id int64, page *report.OnePager) (verdict, err error) {
	// The selection includes a failed run even if that run was later repeated, so that the
	// scorecard hides no data loss.
	expression, err := selection.Parse(fmt.Sprintf("experiment:%d", id))
	if err != nil {
		return nil, err
	}
	c, err := comparison.Select(ctx, from, expression, comparison.Sided)
	if _, none := errors.AsType[*comparison.NoRuns](err); none {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := summarize(ctx, from, c, nil); err != nil {
		return nil, err
	}
	page.Scorecard, page.Comparison = c.Scorecard(), c
	page.Details = fmt.Sprintf("benchctl report experiment:%d -o review%s", id, a.archiveFlag())
	return nil, nil
}

// gate adds the comparison of the candidate with the baseline to the report. The verdict is
// an error if there is a regression, or if a threshold cannot be judged.
func (a *app) gate(ctx context.Context, from *archive.Archive, plan *experiment.Plan, id int64, page *report.OnePager) (verdict, err error) {
	thresholds, err := gatesOf(plan.Gate)
	if err != nil {
		return nil, err
	}
	const key = selection.LabelPrefix + selection.SetupLabel
	criteria := comparison.Criteria{Thresholds: slices.Concat(slices.Collect(maps.Values(thresholds))...)}
	var all []*comparison.Differences
	c, err := comparison.Experiment(ctx, from, id, criteria.Needs(key))
	if err == nil {
		all, err = c.By([]string{key}, plan.Gate.Baseline)
	}
	// Without complete runs of both setups, every threshold is reported as not judged.
	if _, none := errors.AsType[*comparison.NoRuns](err); err != nil && !none && !errors.Is(err, comparison.ErrSides) {
		return nil, err
	}
	gate := comparison.CheckGate(all, thresholds)
	page.Gate, page.Comparison = gate, c
	if page.Evidence, err = evidenceFor(ctx, from, gate); err != nil {
		return nil, err
	}
	page.Details = fmt.Sprintf("benchctl compare --explain --by %s --vs %s experiment:%d%s", key, plan.Gate.Baseline, id, a.archiveFlag())
	var regressions []string
	for _, r := range gate.With(comparison.GateRegressed) {
		regressions = append(regressions, fmt.Sprintf("%s (%s)", r, r.Threshold))
	}
	switch {
	case len(regressions) > 0:
		return &thresholdExceeded{regressions}, nil
	case len(gate.Unjudged) > 0:
		return fmt.Errorf("%s cannot be judged; the first is %s", format.Count(len(gate.Unjudged), "threshold"), gate.Unjudged[0]), nil
	}
	return nil, nil
}

// evidenceShown limits the lines of evidence for one workload, to keep the report short.
const evidenceShown = 3

// evidenceFor returns the evidence for each workload that has a regression or a suspect result.
func evidenceFor(ctx context.Context, from *archive.Archive, gate *comparison.Gate) (lines []string, err error) {
	var regressed []*comparison.Differences
	for _, r := range slices.Concat(gate.With(comparison.GateRegressed), gate.With(comparison.GateInconclusive)) {
		if (r.Status == comparison.GateRegressed || r.Suspect()) && !slices.Contains(regressed, r.Of) {
			regressed = append(regressed, r.Of)
		}
	}
	if err := comparison.Explain(ctx, regressed, from, nil); err != nil {
		return nil, err
	}
	for _, d := range regressed {
		for _, x := range d.Explanations {
			for _, e := range x.Evidence[:min(len(x.Evidence), evidenceShown)] {
				lines = append(lines, d.Workload.Name+", "+e.String())
			}
			if len(x.Evidence) == 0 {
				lines = append(lines, d.Workload.Name+": "+cmp.Or(x.Note, "no server metric stands out"))
			}
		}
	}
	return lines, nil
}
