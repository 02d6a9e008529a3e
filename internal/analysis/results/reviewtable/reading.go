package reviewtable

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file reads and judges each chosen experiment of a review by itself.

// readRuns reports whether a selected run is complete, or any run has violated a guarantee.
func (c *reviewChoice) readRuns(ctx context.Context, e *reviewedExperiment) (hasResult bool, err error) {
	e.runs, err = c.from.RunsOf(ctx, e.Experiment)
	if err != nil || len(e.runs) == 0 {
		return false, err
	}
	verified, err := c.from.Verified(ctx, idsOfRuns(e.runs)...)
	if err != nil {
		return false, err
	}
	e.selected = nil
	e.violated = nil
	for _, run := range e.runs {
		if c.ids == nil || slices.Contains(c.ids, run.ID) {
			e.selected = append(e.selected, run)
		}
		if verified[run.ID] == record.Violated {
			e.violated = append(e.violated, run)
		}
	}
	complete := slices.ContainsFunc(e.selected, func(run record.Run) bool { return run.State == record.Complete })
	return len(e.selected) > 0 && (complete || len(e.violated) > 0), nil
}

func idsOfRuns(runs []record.Run) (ids []int64) {
	for _, run := range runs {
		ids = append(ids, run.ID)
	}
	slices.Sort(ids)
	return ids
}

// narrowedTo returns the query for only some experiments.
func narrowedTo(q results.Query, experiments ...*reviewedExperiment) results.Query {
	var runs []record.Run
	for _, e := range experiments {
		runs = append(runs, e.selected...)
	}
	return results.Query{
		Selection:         q.Selection,
		IDs:               idsOfRuns(runs),
		Needs:             q.Needs,
		Contrast:          true,
		Criteria:          q.Criteria,
		Require:           q.Require,
		JudgedExperiments: q.JudgedExperiments,
	}
}

// readAlone sets the experiment's own result. It drops the targets that name no operation of this experiment.
func (e *reviewedExperiment) readAlone(ctx context.Context, from *archive.Archive, q results.Query) (err error) {
	q = narrowedTo(q, e)
	e.own, err = results.Of(ctx, from, q)
	if !errors.Is(err, difference.ErrTarget) {
		return err
	}
	var applying []string
	for _, text := range q.Require {
		one := q
		one.Require = []string{text}
		_, err = results.Of(ctx, from, one)
		if !errors.Is(err, difference.ErrTarget) {
			applying = append(applying, text)
		}
	}
	q.Require = applying
	e.own, err = results.Of(ctx, from, q)
	return err
}

// judgeChosen judges a query's targets for the page. Of several experiments, the error names the one that
// caused it, because the page's verdict may be that of another.
func judgeChosen(ctx context.Context, r *results.Result, from *archive.Archive, q results.Query, chosen []*reviewedExperiment) error {
	if len(q.Require) == 0 {
		return nil
	}
	err := narrowVerdict(ctx, r, from, q, chosen)
	if err != nil || r.Failure == nil || len(r.SelectedOf()) == 1 {
		return err
	}
	choice, err := newReviewChoice(ctx, r, from, q)
	if err != nil {
		return err
	}
	leftOut := moreslices.Filter(choice.ranked(), func(e *reviewedExperiment) bool { return slices.Contains(r.Review.LeftOut, e.Experiment) })
	for _, e := range slices.Concat(chosen, leftOut) {
		failure, err := choice.failureOf(ctx, e, q)
		if err != nil {
			return err
		}
		if failure != nil {
			where := e.runs[0].Workload + format.If(slices.Contains(leftOut, e), ", which the table leaves out")
			r.Failure = causedFailure{fmt.Sprintf("in experiment %d (%s), %v", e.Experiment, where, failure), r.Failure}
			break
		}
	}
	return nil
}

// causedFailure describes the failure of one experiment, but keeps the exit code of the whole selection.
type causedFailure struct {
	text  string
	whole error
}

func (e causedFailure) Error() string { return e.text }
func (e causedFailure) Unwrap() error { return e.whole }

// failureOf returns the reason why an experiment does not pass a query's targets by itself, or nil.
func (c *reviewChoice) failureOf(ctx context.Context, e *reviewedExperiment, q results.Query) (failure, err error) {
	if e.own == nil {
		_, err = c.readRuns(ctx, e)
		if err != nil || len(e.selected) == 0 {
			return nil, err
		}
		err = e.readAlone(ctx, c.from, q)
		if err != nil {
			return nil, err
		}
	}
	whole := q.JudgedExperiments[e.Experiment]
	if e.sizing && whole != nil { // its own targets count if none of the query's applies
		return cmp.Or(e.own.Failure, whole.Failure), nil
	}
	return e.own.Failure, nil
}

// narrowVerdict gives the page the verdict of a query's targets on the chosen experiments. The error and the JSON
// still cover the whole selection, because a script must not pass a run that missed its target.
// If a target names an operation that only other experiments have, it still applies to the whole selection.
func narrowVerdict(ctx context.Context, r *results.Result, from *archive.Archive, q results.Query, chosen []*reviewedExperiment) error {
	if len(r.Review.LeftOut) == 0 || r.Review.Listed {
		return nil
	}
	judged, err := results.Of(ctx, from, narrowedTo(q, chosen...))
	if errors.Is(err, difference.ErrTarget) {
		return nil
	}
	if err != nil {
		return err
	}
	r.WholeVerdict = r.Verdict
	r.Verdict = judged.Verdict
	r.Targets = judged.Targets
	r.Failure = cmp.Or(judged.Failure, r.Failure)
	return nil
}

// violators counts the runs of a source that violated a guarantee, by store.
func (p *reviewPart) violators() (stores []string, counts map[string]int) {
	counts = map[string]int{}
	for _, run := range p.of.violated {
		if run.Workload == p.Name {
			counts[run.Store]++
		}
	}
	return slices.Sorted(maps.Keys(counts)), counts
}
