package results

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// CriteriaOf parses the thresholds of a gate, which may be nil.
func CriteriaOf(g *design.Gate) (c difference.Criteria, err error) {
	if g == nil {
		return c, nil
	}
	c.ByWorkload = map[string][]comparison.Threshold{}
	c.Accept = g.Accept
	c.FailOnInconclusive = g.FailOnInconclusive
	for _, ref := range slices.Sorted(maps.Keys(g.FailOn)) {
		for _, text := range g.FailOn[ref] {
			threshold, err := difference.ParseThreshold(text)
			if err != nil {
				return c, fmt.Errorf("fail_on of %s: %w", ref, err)
			}
			c.ByWorkload[ref] = append(c.ByWorkload[ref], threshold)
		}
	}
	return c, gate.CheckAccept(g.Accept)
}

func (r *Result) readGate(ctx context.Context, from *archive.Archive) (*concluded.Comparison, error) {
	criteria, err := CriteriaOf(r.Plan.Gate)
	if err != nil {
		return nil, err
	}
	return concluded.OfRead(reader.Experiment(ctx, from, r.Experiment, criteria.Needs(SetupKey)))
}

func (r *Result) judgeGate(ctx context.Context, from *archive.Archive) error {
	criteria, err := CriteriaOf(r.Plan.Gate)
	if err == nil {
		err = targetcheck.Judge(ctx, r.Comparison.Comparison, from, r.Plan.Require)
	}
	if err != nil {
		return err
	}
	// Without complete runs of both setups, every threshold is reported as not judged.
	r.Differences, err = criteria.Split(r.Comparison.Comparison, []string{SetupKey}, r.Plan.Gate.Baseline)
	if err != nil && !errors.Is(err, difference.ErrSides) {
		return err
	}
	gate := gate.Of(criteria, r.Differences)
	var notes []string
	if r.Plan.Adaptive() {
		notes = countUnfinished(r.Plan, gate, r.runs, &r.Attempts)
	} else {
		notes = r.adviseGateExtension(from, gate)
	}
	err = r.conclude(ctx, from, gate)
	if err != nil {
		return err
	}
	r.Verdict.Notes = append(r.Verdict.Notes, notes...)
	r.Verdict.Bisect = bisectCommand(ctx, from, gate)
	r.Verdict.Evidence, err = evidenceFor(ctx, from, gate)
	return err
}

// evidenceShown limits the lines of evidence for one workload, to keep the report short.
const evidenceShown = 3

// evidenceFor returns the evidence for each workload that has a regression or a suspect result.
func evidenceFor(ctx context.Context, from *archive.Archive, g *gate.Gate) (lines []string, err error) {
	var regressed []*difference.Differences
	for _, r := range slices.Concat(g.With(gate.Regressed), g.With(gate.Inconclusive)) {
		listed := slices.ContainsFunc(regressed, func(d *difference.Differences) bool { return d.Workload == r.Of.Workload })
		if (r.Status == gate.Regressed || r.Suspect()) && !listed {
			regressed = append(regressed, r.Of)
		}
	}
	if err := difference.Explain(ctx, regressed, from, nil); err != nil {
		return nil, err
	}
	for _, d := range regressed {
		for _, explanation := range d.Explanations {
			for _, e := range explanation.Evidence[:min(len(explanation.Evidence), evidenceShown)] {
				lines = append(lines, d.Workload.Name+", "+e.String())
			}
			if len(explanation.Evidence) == 0 {
				lines = append(lines, d.Workload.Name+": "+cmp.Or(explanation.Note, "no server metric stands out"))
			}
		}
	}
	return lines, nil
}

// countUnfinished counts as missing the runs that an adaptive gate has yet to execute, which only
// an interrupted gate has. It returns notes on how the gate has spent its budget.
func countUnfinished(plan *experiment.Plan, gate *gate.Gate, runs []record.Run, attempts *verdict.Attempts) (notes []string) {
	ended, repeats := map[int]bool{}, map[string]map[int]bool{}
	for _, r := range runs {
		if r.State == record.Complete || r.State == record.Failed {
			ended[r.Position] = true
		}
	}
	var pending []experiment.PlannedRun
	for _, run := range plan.Runs {
		if repeats[run.Workload] == nil {
			repeats[run.Workload] = map[int]bool{}
		}
		if ended[run.Position] {
			repeats[run.Workload][run.Repeat] = true
		} else {
			pending = append(pending, run)
		}
	}
	needed := experiment.WithinBudget(plan, pending, runs, gate.Undecided)
	attempts.Missing += len(needed)
	var counts []string
	for _, ref := range plan.Workloads() {
		name, _, _ := strings.Cut(ref, "@")
		counts = append(counts, fmt.Sprintf("%s %d", name, len(repeats[ref])))
	}
	notes = []string{fmt.Sprintf("each workload was repeated until its results were decided, within a budget of %s: %s",
		format.ExactDuration(plan.Gate.Budget), strings.Join(counts, ", "))}
	unmeasured := func(run experiment.PlannedRun) bool {
		return gate.Undecided(run.Workload) || len(repeats[run.Workload]) == 0
	}
	if len(needed) == 0 && slices.ContainsFunc(pending, unmeasured) {
		notes = append(notes, "the budget ended before all results were decided: start the gate again with a larger budget")
	}
	return notes
}
