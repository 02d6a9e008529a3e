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
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/internal/design"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
)

// SetupKey is the selection key that tells the two sides of a gate apart.
const SetupKey = selection.LabelPrefix + selection.SetupLabel

// OfExperiment judges an experiment by the gate, targets and stopping rule of its plan. The
// result depends only on the archive, so it is the same after a run, after a resume and in
// every later report.
func OfExperiment(ctx context.Context, from *archive.Archive, id int64) (*Result, error) {
	e, err := from.Experiment(ctx, id)
	if err != nil {
		return nil, err
	}
	plan, err := ParsePlan(ctx, from, id, e.Plan)
	if err != nil {
		return nil, err
	}
	return ofPlan(ctx, from, id, plan)
}

func ofPlan(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan) (*Result, error) {
	r := &Result{Comparison: &comparison.Comparison{}, Experiment: id, Plan: plan}
	criteria, err := CriteriaOf(plan.Gate)
	if err != nil {
		return nil, err
	}
	if err := r.read(ctx, from, criteria); err != nil {
		return nil, err
	}
	if plan.Capacity != nil {
		return r, r.judgeCapacity(ctx, from)
	}
	if plan.Sizing != nil {
		return r, r.judgeSizing(ctx, from)
	}
	if err := r.JudgeTargets(ctx, from, plan.Require); err != nil {
		return nil, err
	}
	if r.Deciding, err = Deciding(plan); err != nil {
		return nil, err
	} else if r.Deciding != nil {
		r.Decided = r.Deciding.Of(r.Comparison)
	}
	j := comparison.Judgement{Title: Title(plan), Comparison: r.Comparison, Targets: r.Targets, Attempts: r.Attempts}
	if plan.Gate != nil {
		// Without complete runs of both setups, every threshold is reported as not judged.
		if r.Differences, err = criteria.Split(r.Comparison, []string{SetupKey}, plan.Gate.Baseline); err != nil && !errors.Is(err, comparison.ErrSides) {
			return nil, err
		}
		j.Differences, j.Gate = r.Differences, criteria.Gate(r.Differences)
	}
	var spending []string
	if plan.Adaptive() {
		runs, err := from.RunsOf(ctx, id)
		if err != nil {
			return nil, err
		}
		spending = countUnfinished(plan, j.Gate, runs, &r.Attempts)
		j.Attempts = r.Attempts
	}
	experiments, err := r.summarize(ctx, from, true)
	if err != nil {
		return nil, err
	}
	if plan.Scorecard {
		r.failure = violation(j.Attempts)
	}
	if j.Gate == nil && len(j.Targets)+len(plan.Require) == 0 {
		return r, nil
	}
	r.Verdict = j.Verdict()
	r.failure = failureOf(r.Verdict.Status, j)
	r.Verdict.Experiment = id
	r.reviseSummaries(experiments)
	if j.Gate != nil {
		if r.Verdict.Notes = append(r.Verdict.Notes, spending...); !plan.Adaptive() {
			r.adviseGateExtension(from, j.Gate)
		}
		r.Verdict.Bisect = bisectCommand(ctx, from, j.Gate)
		r.Verdict.Evidence, err = evidenceFor(ctx, from, j.Gate)
	}
	return r, err
}

// read reads the experiment's runs, and counts those without a result.
func (r *Result) read(ctx context.Context, from *archive.Archive, criteria comparison.Criteria) error {
	planned := len(r.Plan.Runs)
	if r.Plan.StopsEarly() {
		planned = 0 // runs that were not needed are not missing
	}
	r.Attempts.Missing = planned
	runs, err := from.RunsOf(ctx, r.Experiment)
	if err != nil || len(runs) == 0 {
		return err
	}
	ids := make([]int64, len(runs))
	for i, run := range runs {
		ids[i] = run.ID
	}
	expression, err := selection.Parse(fmt.Sprintf("experiment:%d", r.Experiment))
	if err != nil {
		return err
	}
	// This comparison includes the attempts that were repeated, so that no data loss is hidden.
	every, err := comparison.Again(ctx, from, ids, expression, comparison.Needs{Latency: r.Plan.Scorecard, Costs: r.Plan.Scorecard})
	if err != nil {
		return err
	}
	r.Attempts = every.Attempts(planned)
	switch {
	case r.Plan.Scorecard:
		r.Comparison = every
	case r.Plan.Gate != nil:
		r.Comparison, err = comparison.Experiment(ctx, from, r.Experiment, criteria.Needs(SetupKey))
	case r.Plan.Sizing != nil: // a violation counts even if its run was repeated
		r.Comparison, err = comparison.Again(ctx, from, ids, expression, comparison.Needs{Latency: true, Lost: true})
	case r.Plan.Capacity != nil:
		r.Comparison, err = comparison.Experiment(ctx, stepAttempts{from}, r.Experiment, comparison.Needs{Latency: true, Lost: true})
	default:
		r.Comparison, err = comparison.Experiment(ctx, from, r.Experiment, comparison.Needs{Latency: true, Lost: true})
	}
	return err
}

// Title names an experiment in its report.
func Title(plan *experiment.Plan) string {
	if s := plan.Suite; s != nil {
		return s.Ref + ", " + s.Form
	}
	return plan.Title()
}

// CriteriaOf parses the thresholds of a gate, which may be nil.
func CriteriaOf(gate *experiment.Gate) (k comparison.Criteria, err error) {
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

// Deciding returns the sequential test of a plan, or nil if the plan does not run until it is
// decided. Its pairs are in the order of [experiment.Plan.Pairs].
func Deciding(plan *experiment.Plan) (*comparison.Deciding, error) {
	if plan.UntilDecided == 0 {
		return nil, nil
	}
	d := &comparison.Deciding{Sides: plan.Sides(), Margin: plan.UntilDecided}
	most, tests := 0, 0
	for _, run := range plan.Runs {
		most = max(most, run.Repeat+1)
	}
	for _, p := range plan.Pairs() {
		d.Pairs = append(d.Pairs, comparison.Pair{A: p.A.Position, B: p.B.Position, NameOfA: p.NameOfA, NameOfB: p.NameOfB, Both: p.Both})
		tests += comparison.TestsPerPair(p.A.Definition(), p.A.Load(), p.A.Threads)
	}
	var err error
	if d.Looks, err = stats.PlanLooksFor(most, tests); err != nil {
		return nil, fmt.Errorf("check whether the comparison is decided: %w", err)
	}
	return d, nil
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

// JudgeGates sets the verdict of each workload whose runs all belong to one gate or capacity
// search, so that its charts do not contradict that verdict. It also judges the required targets.
// [Of] does this too.
func JudgeGates(ctx context.Context, from *archive.Archive, c *comparison.Comparison) error {
	if err := c.JudgeRequired(ctx, from); err != nil {
		return err
	}
	verdicts := map[int64]*comparison.FinalVerdict{}
	if c.Verdict != nil && (c.Verdict.Gate != nil || c.Verdict.Capacities != nil || c.Verdict.Sizing != nil) {
		verdicts[c.Verdict.Experiment] = c.Verdict
	}
	verdictOf := func(id int64) (v *comparison.FinalVerdict, err error) {
		if _, known := verdicts[id]; !known {
			verdicts[id], err = gateVerdict(ctx, from, id)
		}
		return verdicts[id], err
	}
	workloads := slices.Clone(c.Workloads)
	for _, l := range c.Workloads {
		err := l.JudgeSizings(verdictOf)
		if err != nil {
			return err
		}
		workloads = append(workloads, l.Basis())
	}
	for _, l := range workloads {
		id := l.Runs[0].Experiment
		if slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Experiment != id }) {
			continue
		}
		v, err := verdictOf(id)
		if err != nil {
			return err
		}
		l.Verdict = v
	}
	return nil
}

// gateVerdict returns the verdict of an experiment, or nil if it is neither a gate nor a capacity
// search.
func gateVerdict(ctx context.Context, from *archive.Archive, id int64) (*comparison.FinalVerdict, error) {
	e, err := from.Experiment(ctx, id)
	if err != nil || !design.MayHaveCriteria(e.Plan) {
		return nil, err
	}
	r, err := OfExperiment(ctx, from, id)
	if err != nil || r.Plan.Gate == nil && r.Plan.Capacity == nil && r.Plan.Sizing == nil {
		return nil, err
	}
	return r.Verdict, nil
}
