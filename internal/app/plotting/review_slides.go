package plotting

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// This file has what a chart takes from the review of the selected runs.

// Reviews holds the reviews that have been built from one archive, so that several charts can share them.
type Reviews map[string]*results.Result

// readReview returns the result of some selected runs, or of all if ids is nil.
func (r *Runs) readReview(ctx context.Context, ids []int64) (*results.Result, error) {
	key := fmt.Sprintf("%v %q %q %s", ids, r.Expression, r.Needs.Targets, storename.SidesFrom(ctx).Key())
	if r.Reviews[key] != nil {
		return r.Reviews[key], nil
	}
	q := results.Query{Selection: r.Expression, IDs: ids, Needs: plot.NeedsOf(plot.All...), Contrast: true, Review: reviewtable.Add}
	q.Require = strings.FieldsFunc(r.Needs.Targets, func(c rune) bool { return c == '\n' })
	result, err := results.Of(ctx, r.From, q)
	if err != nil {
		return nil, err
	}
	if r.Reviews == nil {
		r.Reviews = Reviews{}
	}
	r.Reviews[key] = result
	return result, nil
}

// addDistrust puts the review's doubts about a figure's experiment before its warnings, as on a slide. It
// builds the review only for an experiment that may have any, because that takes longer than a chart.
func (r *Runs) addDistrust(ctx context.Context, figure *chart.Figure, w *concluded.Workload) error {
	uids := figure.Provenance.Runs
	i := slices.IndexFunc(w.Runs, func(run *comparison.ComparedRun) bool { return len(uids) > 0 && run.UID == uids[0] })
	if i < 0 {
		return nil
	}
	experiment := w.Runs[i].Experiment
	violated, err := condition.ViolatedInReview(ctx, r.From)
	if err != nil {
		return err
	}
	if !violated[experiment] && !hasUnjudgedCandidate(w) {
		return nil
	}
	ids := r.IDs
	if !violated[experiment] { // only a violation is worded by what else is selected
		ids = selectedIDs(w)
	}
	result, err := r.readReview(ctx, ids)
	if err != nil || result.Review == nil {
		return err
	}
	for _, source := range result.Review.Sources {
		if slices.Contains(source.Experiments, experiment) && source.Workload != nil && source.Workload.SHA256 == w.SHA256 {
			figure.Warnings = slices.Concat(source.OnCharts, figure.Warnings)
		}
	}
	return nil
}

func selectedIDs(w *concluded.Workload) (ids []int64) {
	for _, run := range w.SelectedRuns {
		ids = append(ids, run.ID)
	}
	slices.Sort(ids)
	return ids
}

func hasUnjudgedCandidate(w *concluded.Workload) bool {
	isUnjudged := func(c *sizing.Candidate) bool { return c.Stated().Result == sizing.StepNotJudged }
	return w.AboutSizing() && slices.ContainsFunc(w.ShownSizing().Verdict.Sizing.Candidates, isUnjudged)
}

// table builds a slide of the review's table.
func (r *Runs) table(ctx context.Context, name string) (figure chart.Figure, choice string, err error) {
	result, err := r.readReview(ctx, r.IDs)
	if err != nil {
		return figure, "", err
	}
	if result.Review == nil {
		return figure, "", usererr.Usagef(
			"the %s slide needs several workloads, at least two listed experiments, the suite compare-stores or a sizing",
			name)
	}
	if len(result.Review.LeftOut) > 0 {
		var drawn []string
		for _, id := range result.Review.Experiments {
			drawn = append(drawn, fmt.Sprintf("experiment %d", id))
		}
		choice = "drew " + finding.List(drawn) + ", as the report does"
	}
	figure = deck.Table(ctx, result.Review, name)
	figure.Stores = result.Stores()
	if name == "review" {
		figure.Provenance.Violations = r.Violations
		plot.WarnOfLaterViolations(&figure, result.SelectedRuns)
	}
	return figure, choice, nil
}
