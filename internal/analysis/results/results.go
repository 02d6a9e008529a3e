// Package results computes everything that can be said about archived runs: their summaries,
// differences, scorecard, sequential decisions, targets and verdict. Commands, documents and
// pages only display a [Result], so they cannot disagree.
//
// Start at [Of] for a [Query], at [OfExperiment] for one experiment and its plan, and at [HistoryOf] for results
// over time. kinds.go says how each kind of experiment is read, judged and scheduled. Package concluded
// holds the types that it fills in, and the other packages below this one build on its results.
package results

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Result is what some runs show. The embedded comparison holds the summary of each workload,
// the warnings, the targets and the verdict. The verdict is nil if no threshold or target
// applies.
type Result struct {
	*concluded.Comparison
	// Differences compares sides with a baseline. It is empty unless a gate or a query asks
	// for sides.
	Differences []*difference.Differences

	// The next fields are set by [OfExperiment].
	Experiment int64
	Plan       *experiment.Plan
	Attempts   verdict.Attempts
	// Remaining counts the runs that the experiment would still execute if it had not been stopped.
	Remaining int
	// Deciding and Decided hold the sequential tests of a plan that runs until it is decided.
	Deciding *difference.Deciding
	Decided  []difference.Decided

	runs       []record.Run              // of the experiment
	allTargets []comparison.TargetResult // including those on the steps of searches
	again      *rejudging                // nil unless a search is judged by other targets
	sized      *sizing.Sizing            // the judged candidates of a sizing experiment, until they get a verdict
	interim    *summary.Summary          // of the first workload, if counting the remaining runs needed it
	states     map[int64]*Result         // see StateOf; the workloads of a suite share their experiment

	newest *verdict.Verdict // of the newest judged experiment, if it is not the verdict of the whole selection: see isAbout

	// Packages reviewtable and answerchoice use the following fields.
	Failure       error            // what [Result.Err] returns
	Reviewed      []ReviewedRuns   // the runs that the review shows
	OmittedStores []string         // the names of the selected stores that are no side
	WholeVerdict  *verdict.Verdict // set if Verdict covers only the experiments of a review
}

// ForJSON returns the comparison for a JSON document. If it has no verdict of its own, it gets the
// newest verdict of a selected experiment, because scripts read that member.
func (r *Result) ForJSON() *concluded.Comparison {
	c := r.With(slices.Clone(r.Workloads))
	c.Verdict = cmp.Or(r.WholeVerdict, c.Verdict)
	if r.allTargets != nil {
		c.Targets = r.allTargets
	}
	for i, w := range c.Workloads {
		if w.SearchVerdict() != nil {
			concluded := w.Copy()
			concluded.Summary = w.Conclusion()
			c.Workloads[i] = concluded
		}
	}
	if r.Verdict != nil || r.newest == nil {
		return c
	}
	v := *r.newest
	v.Headline += fmt.Sprintf(onlyExperiment, v.Experiment)
	c.Verdict = &v
	return c
}

const onlyExperiment = " (experiment %d only)"

// Query selects runs, and says how to compare and judge them.
type Query struct {
	Selection *selection.Expression // nil selects all runs
	// IDs, if set, are the runs that [reader.Find] has already found for the selection.
	IDs []int64
	// showSearches keeps the steps of searches among other runs.
	showSearches      bool
	HideSearches      bool              // leaves the steps of searches out, even without sides
	OneImport         bool              // the selection is one import, which has no command to compare with others
	JudgedExperiments map[int64]*Result // the experiments that a query with the same selection and targets has judged
	// Needs is the data to read in addition to what the criteria need.
	Needs difference.Needs

	// At most one of these four fields may be set. Each splits the runs into sides.
	Contrast bool                  // by each workload's default key
	By       []string              // by these keys
	Other    *selection.Expression // Selection is the baseline, and this is the other side
	Baseline *archive.Archive      // the selected runs of this archive are the baseline

	// BaselineSelection, if set, replaces Selection in the Baseline archive.
	BaselineSelection *selection.Expression

	Versus   string // with Contrast or By, the name of the baseline
	Criteria difference.Criteria
	Require  []string // absolute targets, in addition to those of the workloads
	Explain  bool     // rank the server metrics and functions that differ between the sides
	// OverTime also compares the results of the selected experiments, unless the query has thresholds.
	OverTime bool
	// Review, if set, also builds the table with which a report begins, unless the query has thresholds. The targets
	// of Require then apply only to the experiments in that table, unless the selection lists others.
	Review Reviewer
}

// Reviewer adds a review to the result of a query. Package reviewtable has one, which asks further queries itself.
type Reviewer func(ctx context.Context, from *archive.Archive, q Query, r *Result) error

// ReviewedRuns are the selected runs of an experiment that a review shows.
type ReviewedRuns struct {
	Experiment int64
	Sizing     bool
	IDs        []int64
}

// Of compares and judges the selected runs. If the query has thresholds, the verdict is about
// them. Otherwise it is the verdict of the newest experiment that is selected whole and has a
// gate or targets, if the conclusions are about that experiment. Other verdicts are in the summaries.
func Of(ctx context.Context, from *archive.Archive, q Query) (*Result, error) {
	q.Selection = orAll(q.Selection)
	r := &Result{}
	var err error
	q.Criteria.Targets = q.Require
	err = r.compareOutsideSearches(ctx, from, q)
	if err != nil {
		return nil, err
	}
	if q.Baseline == nil { // the runs of two archives cannot be read from one
		if err := targetcheck.Judge(ctx, r.Comparison.Comparison, from, q.Require); err != nil {
			return nil, err
		}
		if err := targetcheck.JudgeRequired(ctx, r.Comparison.Comparison, from); err != nil {
			return nil, err
		}
	}
	experiments, err := r.summarize(ctx, from, q.Baseline == nil)
	if err != nil {
		return nil, err
	}
	if q.Explain {
		if err := q.explain(ctx, r.Differences, from); err != nil {
			return nil, err
		}
	}
	var id int64
	var plan *experiment.Plan
	if q.Baseline == nil {
		if id, plan, err = newestJudged(ctx, from, r.Comparison, experiments); err != nil {
			return nil, err
		}
	}
	if len(q.Criteria.Thresholds) > 0 {
		if err := r.judgeThresholds(ctx, from, q.Criteria, id, plan); err != nil {
			return nil, err
		}
		r.reviseSummaries(experiments)
		return r, nil
	}
	if q.OverTime && q.Baseline == nil {
		err = r.addOverTime(ctx, from, q)
		if err != nil {
			return nil, err
		}
	}
	r.allTargets = r.Targets
	judged := NewJudges(from, r.Comparison, q.Require)
	if q.JudgedExperiments != nil {
		judged.Known = q.JudgedExperiments
	}
	if plan != nil && r.isAbout(id) {
		whole, err := judged.resultOf(ctx, id)
		if err != nil {
			return nil, err
		}
		r.Verdict = whole.Verdict
		if r.Verdict != nil && len(r.SelectedOf()) > 1 {
			r.Verdict.Headline += fmt.Sprintf(onlyExperiment, id)
		}
	}
	if q.Baseline == nil {
		if err := judged.judgeWorkloads(ctx); err != nil {
			return nil, err
		}
	}
	err = r.compareSizings(ctx, q, judged)
	if err != nil {
		return nil, err
	}
	if len(q.Require) > 0 {
		if err := r.judgeRequired(ctx, judged); err != nil {
			return nil, err
		}
	}
	r.reviseSummaries(experiments)
	if plan != nil {
		err = r.addVerdicts(ctx, from, id, experiments)
	}
	if err == nil && q.Review != nil && q.Baseline == nil {
		q.JudgedExperiments = judged.Known
		err = q.Review(ctx, from, q, r)
	}
	return r, err
}

// isAbout reports whether an experiment may speak for the whole selection: it is the last, and has
// measured every series that a conclusion rests on.
func (r *Result) isAbout(experiment int64) bool {
	if experiment != slices.Max(slices.Collect(maps.Keys(r.SelectedOf()))) {
		return false
	}
	if !slices.Contains(r.Experiments(), experiment) {
		return true // all its runs failed, so no finding could show its verdict
	}
	for _, w := range r.Workloads {
		for _, s := range w.Basis().Series {
			newest := slices.MaxFunc(s.Rows, func(a, b *comparison.Row) int {
				return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
			})
			if newest.Experiment != experiment {
				return false
			}
		}
	}
	return true
}

// addVerdicts adds verdicts to the findings of single experiments. The newest verdict is added too, unless it is already
// that of the whole selection.
func (r *Result) addVerdicts(ctx context.Context, from *archive.Archive, newest int64, experiments []record.Experiment) error {
	shown := map[int64]bool{newest: !r.isAbout(newest)}
	for _, w := range r.Workloads {
		for _, f := range w.Summary.Experiments {
			shown[f.Experiment] = true
		}
	}
	for _, e := range experiments {
		if !shown[e.ID] {
			continue
		}
		id, plan, err := newestJudged(ctx, from, r.Comparison, []record.Experiment{e})
		if err != nil {
			return err
		}
		if plan == nil {
			continue
		}
		own, err := ofPlan(ctx, from, id, plan)
		if err != nil {
			return err
		}
		if id == newest {
			r.newest = own.Verdict
		}
		for _, w := range r.Workloads {
			if own.Verdict != nil {
				w.Summary.AddVerdict(id, own.Verdict)
			}
		}
	}
	return nil
}

// compare reads the runs, splits them into sides and judges their differences.
func (q Query) compare(ctx context.Context, from, baseline *withoutSearches) (all []*difference.Differences, c *comparison.Comparison, err error) {
	switch {
	case q.Baseline != nil:
		old := comparison.Archived{Source: baseline, Name: baseline.Path(), Selection: q.BaselineSelection}
		all, c, err = reader.AgainstArchive(ctx, q.Criteria, old, comparison.Archived{Source: from, Name: from.Path()}, q.Selection)
	case q.Other != nil:
		all, c, err = reader.Versus(ctx, q.Criteria, withHistories{from}, q.Selection, q.Other)
	default:
		return q.split(ctx, withHistories{from})
	}
	q.Criteria.Judge(all)
	return all, c, err
}

func (q Query) split(ctx context.Context, from comparison.Source) (all []*difference.Differences, c *comparison.Comparison, err error) {
	needs, sided := q.Needs, q.Contrast || len(q.By) > 0
	needs.Targets = q.Criteria.Needs().Targets
	needs.Latency = true // a summary names a regression in latency too
	if sided {
		needs = q.Criteria.Needs(q.By...)
		needs.Params = q.Needs.Params
		needs.Lost = q.Needs.Lost
		needs.Alone = q.Needs.Alone
	}
	needs.SinceUpgrade = len(q.Criteria.Thresholds) == 0
	if q.IDs != nil {
		c, err = reader.Runs(ctx, from, q.IDs, q.Selection, needs)
	} else {
		c, err = reader.Select(ctx, from, q.Selection, needs)
	}
	if err != nil {
		return nil, nil, err
	}
	c = difference.Reconciled(c, q.By...)
	if !sided || q.Contrast && len(c.Workloads) == 0 {
		return nil, c, nil
	}
	all, err = q.Criteria.Split(c, q.By, q.Versus)
	return all, c, err
}

func (q Query) explain(ctx context.Context, all []*difference.Differences, from *archive.Archive) error {
	if q.Baseline == nil { // a nil pointer would become an interface that is not nil
		return difference.Explain(ctx, all, from, nil)
	}
	return difference.Explain(ctx, all, from, q.Baseline)
}

// summarize sets the summary of each workload, and returns the selected runs' experiments.
// They are extendable if all runs come from this archive.
func (r *Result) summarize(ctx context.Context, from *archive.Archive, extendable bool) ([]record.Experiment, error) {
	ids := slices.Sorted(maps.Keys(r.SelectedOf()))
	if len(ids) == 0 {
		return nil, nil
	}
	experiments, err := from.Experiments(ctx, ids...)
	r.ExperimentNotes = notesOf(experiments)
	var goals headlineGoals
	if err == nil && extendable {
		goals, err = r.noteUnfinished(ctx, from, experiments)
	}
	r.Summarize(r.Differences, experiments)
	goals.addToSummaries()
	if extendable {
		r.adviseExtensions(ctx, from, experiments)
	}
	return experiments, err
}

// notesOf returns the experiments' notes by id, or nil if none has one.
func notesOf(experiments []record.Experiment) (notes map[int64]string) {
	for _, e := range experiments {
		if e.Note == "" {
			continue
		}
		if notes == nil {
			notes = map[int64]string{}
		}
		notes[e.ID] = e.Note
	}
	return notes
}

// reviseSummaries makes the summaries and warnings agree with a verdict that rejected runs.
func (r *Result) reviseSummaries(experiments []record.Experiment) {
	if r.Verdict != nil && r.Verdict.Status != verdict.Pass {
		r.Summarize(r.Differences, experiments)
	}
}

// judgeThresholds sets the verdict on a query's thresholds. If the selection is one experiment
// with a gate, its plan contributes the missing runs and the differences that it accepts.
func (r *Result) judgeThresholds(ctx context.Context, from *archive.Archive, criteria difference.Criteria, id int64, plan *experiment.Plan) error {
	attempts := verdict.CountAttempts(r.Comparison.Comparison, 0)
	if plan != nil && plan.Gate != nil && len(r.SelectedOf()) == 1 {
		attempts = verdict.CountAttempts(r.Comparison.Comparison, len(plan.Runs))
		criteria.Accept = slices.Concat(criteria.Accept, plan.Gate.Accept)
		if plan.Adaptive() { // its own thresholds say which runs it needs
			whole, err := ofPlan(ctx, from, id, plan)
			if err != nil {
				return err
			}
			attempts = whole.Attempts
		}
	}
	j := verdict.Judgement{
		Title: r.Refs(), Comparison: r.Comparison.Comparison, Differences: r.Differences, Gate: gate.Of(criteria, r.Differences), Attempts: attempts,
	}
	r.Verdict = j.Verdict()
	r.Verdict.Bisect = bisectCommand(ctx, from, j.Gate)
	r.Failure = failureOf(r.Verdict, j)
	advice, err := adviseRepeats(ctx, from, j.Gate)
	r.Verdict.Notes = append(r.Verdict.Notes, advice...)
	return err
}

// IsBare reports whether the query's selection is empty, and so selects all runs.
func (q Query) IsBare() bool { return q.Selection == nil || q.Selection.String() == "" }

// HasCriteria reports whether the query is a gate or checks targets.
func (q Query) HasCriteria() bool {
	return q.Baseline != nil || len(q.Criteria.Thresholds)+len(q.Require) > 0
}

// HasSides reports whether the query names its sides itself. The default sides of Contrast do not count.
func (q Query) HasSides() bool { return q.Other != nil || q.Baseline != nil || len(q.By) > 0 }
