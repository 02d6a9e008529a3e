package compose

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/answer"
)

// This file prepares the chosen runs for the printer of an answer. It chooses none: see [answerchoice.Choose].

// ScopeOf returns the scope of the answer to a query, after [answerchoice.Lead].
func ScopeOf(ctx context.Context, from *archive.Archive, q results.Query, r *results.Result, choice answerchoice.Choice) (s answer.Scope, _ error) {
	if q.Baseline != nil || len(r.Workloads) == 0 {
		return s, nil
	}
	violated, err := condition.ViolatedInReview(ctx, from)
	s.Violated = []int64{}
	if len(violated) > 0 && verdict.CountAttempts(r.Comparison.Comparison, 0).Violated > 0 {
		selected := r.SelectedOf()
		s.Violated = slices.DeleteFunc(slices.Sorted(maps.Keys(violated)), func(id int64) bool { return selected[id] == 0 })
	}
	s.Listed = choice.Listed || slices.Contains(q.By, "experiment")
	for _, w := range r.Workloads {
		c := candidateOf(choice, w)
		if !c.Shown {
			s.Hidden = append(s.Hidden, w.Ref())
		} else if c.Basis == w && len(basisOf(w, w.Summary).Runs) < len(w.Runs) {
			s.Whole = append(s.Whole, w.Ref())
		}
	}
	return s, err
}

func candidateOf(choice answerchoice.Choice, w *concluded.Workload) answerchoice.Candidate {
	return choice.Candidates[slices.IndexFunc(choice.Candidates, func(c answerchoice.Candidate) bool { return c.Workload == w })]
}

// ReadShown reads the conditions of the runs that a scope shows.
func ReadShown(ctx context.Context, from *archive.Archive, r *results.Result, s answer.Scope) (err error) {
	for _, w := range r.Workloads {
		if slices.Contains(s.Whole, w.Ref()) {
			err = cmp.Or(err, condition.Read(ctx, from, w))
		} else if !slices.Contains(s.Hidden, w.Ref()) {
			err = cmp.Or(err, condition.Read(ctx, from, basisOf(w, w.Summary)))
		}
	}
	return err
}
