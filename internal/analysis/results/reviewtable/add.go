package reviewtable

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// OfExperiment returns the table of one experiment, or nil if it has only one workload.
func OfExperiment(ctx context.Context, from *archive.Archive, experiment int64) (*concluded.Review, error) {
	own, err := selection.Parse(fmt.Sprintf("experiment:%d", experiment))
	if err != nil {
		return nil, err
	}
	r, err := results.Of(ctx, from, results.Query{Selection: own, Review: addEvenOfOneStore})
	if err != nil {
		return nil, err
	}
	return r.Review, nil
}

// Add sets Review if the selection answers several questions, or has the comparison suite or a sizing.
// It is a [results.Reviewer].
func Add(ctx context.Context, from *archive.Archive, q results.Query, r *results.Result) error {
	choice, err := newReviewChoice(ctx, r, from, q)
	if err != nil {
		return err
	}
	return choice.addTo(ctx, r, q)
}

// addEvenOfOneStore is like [Add], but one experiment gets a review even if it has only one store.
func addEvenOfOneStore(ctx context.Context, from *archive.Archive, q results.Query, r *results.Result) error {
	choice, err := newReviewChoice(ctx, r, from, q)
	if err != nil {
		return err
	}
	choice.evenOfOneStore = true
	return choice.addTo(ctx, r, q)
}

func (c *reviewChoice) addTo(ctx context.Context, r *results.Result, q results.Query) error {
	chosen, err := c.choose(ctx, q)
	if err != nil {
		return err
	}
	for _, e := range chosen {
		err = e.readAlone(ctx, c.from, q)
		if err != nil {
			return err
		}
	}
	joined, err := joinSizings(ctx, c.from, q, chosen)
	if err != nil {
		return err
	}
	b := reviewBuilder{Review: &concluded.Review{Listed: c.listed}}
	b.addExperiments(joined, storename.SidesFrom(ctx))
	if len(b.Rows) == 0 {
		return nil
	}
	err = b.addConditions(ctx, c.from)
	if err != nil {
		return err
	}
	err = b.shareRows(func(e *reviewedExperiment) error { return e.readAlone(ctx, c.from, q) })
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(chosen, (*reviewedExperiment).leads) && b.countQuestions() < 2 && b.Sources[0].SharesRows == nil {
		return nil
	}
	b.finish()
	for _, e := range c.ranked() {
		if !slices.Contains(b.Experiments, e.Experiment) {
			b.LeftOut = append(b.LeftOut, e.Experiment)
		}
	}
	if b.Command != "" {
		b.Command = nextcommand.OnArchive(b.Command, c.from.Path())
	}
	r.Review = b.Review
	shown := moreslices.Filter(chosen, func(e *reviewedExperiment) bool { return !slices.Contains(b.LeftOut, e.Experiment) })
	r.Reviewed = moreslices.Map(shown, (*reviewedExperiment).selectedRuns)
	return judgeChosen(ctx, r, c.from, q, shown)
}

// SuiteRuns returns the runs of the suites and sizings that a review of a result would show.
func SuiteRuns(ctx context.Context, from *archive.Archive, q results.Query, r *results.Result) ([]results.ReviewedRuns, error) {
	choice, err := newReviewChoice(ctx, r, from, q)
	if err != nil {
		return nil, err
	}
	chosen, err := choice.suites(ctx)
	return moreslices.Map(chosen, (*reviewedExperiment).selectedRuns), err
}

func (e *reviewedExperiment) selectedRuns() results.ReviewedRuns {
	return results.ReviewedRuns{Experiment: e.Experiment, Sizing: e.sizing, IDs: idsOfRuns(e.selected)}
}
