package results

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
)

// CriteriaOf parses the thresholds of a gate, which may be nil.
func CriteriaOf(gate *experimentplan.Gate) (k comparison.Criteria, err error) {
	if gate == nil {
		return k, nil
	}
	k.ByWorkload, k.Accept, k.FailOnInconclusive = map[string][]comparison.Threshold{}, gate.Accept, gate.FailOnInconclusive
	for _, ref := range slices.Sorted(maps.Keys(gate.FailOn)) {
		for _, text := range gate.FailOn[ref] {
			threshold, err := comparison.ParseThreshold(text)
			if err != nil {
				return k, fmt.Errorf("fail_on of %s: %w", ref, err)
			}
			k.ByWorkload[ref] = append(k.ByWorkload[ref], threshold)
		}
	}
	return k, comparison.CheckAccept(gate.Accept)
}

func (r *Result) readGate(ctx context.Context, from *archive.Archive) (*conclusion.Comparison, error) {
	criteria, err := CriteriaOf(r.Plan.Gate)
	if err != nil {
		return nil, err
	}
	return conclusion.OfRead(comparison.Experiment(ctx, from, r.Experiment, criteria.Needs(SetupKey)))
}

func (r *Result) judgeGate(ctx context.Context, from *archive.Archive) error {
	criteria, err := CriteriaOf(r.Plan.Gate)
	if err == nil {
		err = r.JudgeTargets(ctx, from, r.Plan.Require)
	}
	if err != nil {
		return err
	}
	// Without complete runs of both setups, every threshold is reported as not judged.
	r.Differences, err = criteria.Split(r.Comparison.Comparison, []string{SetupKey}, r.Plan.Gate.Baseline)
	if err != nil && !errors.Is(err, comparison.ErrSides) {
		return err
	}
	gate := criteria.Gate(r.Differences)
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
func evidenceFor(ctx context.Context, from *archive.Archive, gate *comparison.Gate) (lines []string, err error) {
	var regressed []*comparison.Differences
	for _, r := range slices.Concat(gate.With(comparison.GateRegressed), gate.With(comparison.GateInconclusive)) {
		listed := slices.ContainsFunc(regressed, func(d *comparison.Differences) bool { return d.Workload == r.Of.Workload })
		if (r.Status == comparison.GateRegressed || r.Suspect()) && !listed {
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
