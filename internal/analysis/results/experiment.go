package results

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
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
	runs, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	return OfArchivedRuns(ctx, from, id, plan, runs)
}

// OfArchivedRuns judges an experiment whose plan and runs have been read.
func OfArchivedRuns(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan, runs []record.Run) (*Result, error) {
	if plan.Kind() == design.SizingKind {
		return ofSizing(ctx, from, id, plan, runs)
	}
	return readAndJudge(ctx, from, id, plan, runs)
}

func readAndJudge(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan, runs []record.Run) (*Result, error) {
	r := &Result{Comparison: concluded.Empty(), Experiment: id, Plan: plan, runs: runs}
	err := r.read(ctx, from)
	if err == nil {
		r.Remaining, err = r.countRemaining(ctx, from)
	}
	if err == nil {
		err = r.judge(ctx, from)
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func (r *Result) judge(ctx context.Context, from *archive.Archive) error {
	err := rulesOf(r.Plan).judge(r, ctx, from)
	if err == nil && r.Remaining > 0 && r.Plan.Kind().Search { // the other kinds say this in their summaries
		unfinished := describeUnfinished(ctx, from, r.Experiment)
		r.Verdict.Notes = append(r.Verdict.Notes, strings.TrimSpace(unfinished.Advice()+" "+unfinished.Command))
	}
	return err
}

func (r *Result) judgeComparison(ctx context.Context, from *archive.Archive) (err error) {
	err = targetcheck.Judge(ctx, r.Comparison.Comparison, from, r.Plan.Require)
	if err != nil {
		return err
	}
	if r.interim != nil && len(r.Targets) == 0 && len(r.Plan.Require) == 0 { // only targets change a summary
		r.Workloads[0].Summary = r.interim
	}
	r.Deciding, err = schedule.Deciding(r.Plan)
	if err != nil {
		return err
	}
	if r.Deciding != nil {
		r.Decided = r.Deciding.Of(r.Comparison.Comparison)
	}
	return r.conclude(ctx, from, nil)
}

func (r *Result) judgeScorecard(ctx context.Context, from *archive.Archive) error {
	r.Failure = ViolationError(r.Attempts)
	return r.judgeComparison(ctx, from)
}

// conclude sets the summaries, and the verdict if there is a gate or a target.
func (r *Result) conclude(ctx context.Context, from *archive.Archive, gate *gate.Gate) error {
	experiments, err := r.summarize(ctx, from, true)
	if err != nil || gate == nil && len(r.Targets)+len(r.Plan.Require) == 0 {
		return err
	}
	j := verdict.Judgement{
		Title:       Title(r.Plan),
		Comparison:  r.Comparison.Comparison,
		Differences: r.Differences,
		Gate:        gate,
		Targets:     r.Targets,
		Attempts:    r.Attempts,
	}
	if gate == nil && r.Plan.StopsEarly() { // a gate has counted its remaining runs itself
		j.Attempts.Missing += r.Remaining
	}
	r.Verdict = j.Verdict()
	r.Failure = failureOf(r.Verdict, j)
	r.Verdict.Experiment = r.Experiment
	r.reviseSummaries(experiments)
	return nil
}

// read reads the results of the experiment's runs, and counts the runs without a result.
func (r *Result) read(ctx context.Context, from *archive.Archive) (err error) {
	planned := len(r.Plan.Runs)
	if r.Plan.StopsEarly() {
		planned = 0 // runs that were not needed are not missing
	}
	r.Attempts.Missing = planned
	if len(r.runs) == 0 {
		return nil
	}
	r.Comparison, err = rulesOf(r.Plan).read(r, ctx, from)
	if err != nil {
		return err
	}
	every := r.Comparison
	if !r.hasEveryAttempt() || len(from.LeftOut()) > 0 {
		every, err = r.readAttempts(ctx, from, difference.Needs{})
	}
	if err != nil {
		return err
	}
	r.Attempts = verdict.CountAttempts(every.Comparison, planned)
	return nil
}

// hasEveryAttempt reports whether all runs are intact, and the comparison has them all.
func (r *Result) hasEveryAttempt() bool {
	broken := func(run record.Run) bool { return run.State != record.Complete || run.LostNodes > 0 }
	return r.SelectedOf()[r.Experiment] == len(r.runs) && !slices.ContainsFunc(r.runs, broken)
}

// readAttempts includes the attempts that were repeated, so that no data loss is hidden.
func (r *Result) readAttempts(ctx context.Context, from *archive.Archive, needs difference.Needs) (*concluded.Comparison, error) {
	own, err := selection.Parse(fmt.Sprintf("experiment:%d", r.Experiment))
	if err != nil {
		return nil, err
	}
	ids := make([]int64, len(r.runs))
	for i, run := range r.runs {
		ids[i] = run.ID
	}
	return concluded.OfRead(reader.Runs(ctx, from, ids, own, needs))
}

func (r *Result) readLatest(ctx context.Context, from *archive.Archive) (*concluded.Comparison, error) {
	return concluded.OfRead(reader.Experiment(ctx, withRuns{from, r}, r.Experiment, difference.Needs{Latency: true, Lost: true}))
}

// withRuns is an archive that does not read the runs of a result again.
type withRuns struct {
	*archive.Archive
	of *Result
}

// RunsOf implements [comparison.Source].
func (w withRuns) RunsOf(ctx context.Context, experiment int64) ([]record.Run, error) {
	if experiment == w.of.Experiment {
		return slices.Clone(w.of.runs), nil
	}
	return w.Archive.RunsOf(ctx, experiment)
}

func (r *Result) readScorecard(ctx context.Context, from *archive.Archive) (*concluded.Comparison, error) {
	return r.readAttempts(ctx, from, difference.Needs{Latency: true, Costs: true})
}

// Title names an experiment in its report.
func Title(plan *experiment.Plan) string {
	if s := plan.Suite; s != nil {
		return s.Ref + ", " + s.Form
	}
	return plan.Title()
}
