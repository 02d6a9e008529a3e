package results

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// judgeRequired sets the verdict on a query's targets, unless the selection includes an
// experiment that has not passed. A search is judged by its own rule, and its verdict comes first if
// there are no other runs, or if only it fails.
func (r *Result) judgeRequired(ctx context.Context, judged Judges) error {
	plain := r.Comparison
	_, others := r.SplitSearches()
	if len(others.Workloads) > 0 { // the targets on the steps of searches have been removed
		plain = others
	}
	judgement := verdict.Judgement{Title: plain.Refs(), Comparison: plain.Comparison, Targets: r.Targets}
	own := judgement.Verdict()
	if own.Status == verdict.TargetMissed {
		judgement.Title = nameMisses(plain, r.Targets)
		own = judgement.Verdict()
	}
	r.Failure = missedTargets(r.Targets)
	if r.Failure == nil && len(own.Obstacles) > 0 {
		r.Failure = obstacles(own)
	}
	if v := r.Verdict; v == nil || v.Status == verdict.Pass || v.Status == verdict.Inconclusive && r.Failure != nil {
		r.Verdict = own
	}
	for _, w := range r.Workloads {
		verdicts, err := judged.searchesOf(ctx, w)
		if err != nil {
			return err
		}
		for i, v := range verdicts {
			if r.Failure != nil {
				return nil
			}
			whole := judged.Known[v.Experiment]
			r.Failure = whole.Failure
			if r.Failure == nil && whole.Verdict.Status != verdict.Pass {
				r.Failure = fmt.Errorf("experiment %d %w", v.Experiment, ErrTargetMissed)
			}
			if r.Failure != nil || len(r.Targets) == 0 && i == 0 {
				r.Verdict = v
			}
		}
	}
	return nil
}

// nameMisses names the workloads in which a target was missed, each with the stores that missed it.
func nameMisses(c *concluded.Comparison, targets []comparison.TargetResult) string {
	var misses []string
	for _, w := range c.Workloads {
		var runs []*comparison.ComparedRun
		for _, t := range targets {
			if t.Workload == w.Ref() && t.Result == targetcheck.Fail {
				runs = append(runs, t.JudgedRuns()...)
			}
		}
		if runs != nil {
			stores := moreslices.Map(selection.ValuesOf(runs, "store"), w.Names.Name)
			misses = append(misses, w.Ref()+" on "+finding.List(stores))
		}
	}
	return cmp.Or(strings.Join(misses, "; "), c.Refs())
}

// searchesOf returns the verdict of the search that is a workload's conclusion, if there is one. It is followed
// by those of the workload's other searches, unless a newer one had the same conditions.
func (j Judges) searchesOf(ctx context.Context, w *concluded.Workload) ([]*verdict.Verdict, error) {
	first := w.SearchVerdict()
	if first == nil {
		return nil, nil
	}
	verdicts := []*verdict.Verdict{first}
	repeated := map[string]bool{}
	for _, g := range slices.Backward(selection.GroupBy(w.Selected().Runs, "experiment")) {
		v, err := j.VerdictOf(ctx, g.Rows[0].Experiment)
		if err != nil {
			return nil, err
		}
		if v == nil || v.Sizing == nil && v.Capacities == nil {
			continue
		}
		conditions := conditionsOfSearch(g.Rows, v)
		if !repeated[conditions] && v.Experiment != first.Experiment {
			verdicts = append(verdicts, v)
		}
		repeated[conditions] = true
	}
	return verdicts, nil
}

// conditionsOfSearch describes the settings of a search, apart from the steps that it happened to take.
func conditionsOfSearch(runs []*comparison.ComparedRun, v *verdict.Verdict) string {
	steps := []string{selection.ParamPrefix + ramp.Param}
	for _, search := range v.Capacities {
		steps = append(steps, selection.ParamPrefix+search.Param)
	}
	if slices.ContainsFunc(runs, (*comparison.ComparedRun).Grouped) {
		steps = append(steps, "threads") // follows from the parameters
	}
	values := map[string][]string{}
	for _, key := range selection.KeysOf(runs) {
		if runchoice.IsSetting(key) && !slices.Contains(steps, key) {
			values[key] = selection.ValuesOf(runs, key)
		}
	}
	return fmt.Sprintf("%q", values)
}
