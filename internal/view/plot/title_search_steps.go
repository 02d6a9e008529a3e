package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// This file keeps an ordinary chart from drawing a conclusion across the steps of a search. Some steps
// overload a store on purpose, and the search has its own verdict.

// buildOrdinary builds a chart of a part of a workload. If that part has steps of a search, the chart
// states no finding, and its subtitle refers to the search.
func buildOrdinary(whole, part *concluded.Workload, build func(*concluded.Workload) (chart.Figure, error)) (chart.Figure, error) {
	search := searchBehind(whole, part)
	if search == nil {
		return build(part)
	}
	steps := part.Copy()
	steps.Verdict = &verdict.Verdict{Status: verdict.NotJudged} // see mayConclude
	f, err := build(steps)
	name := "the capacity search in " + finding.NameExperiments(search.Experiments())
	if search.Sizing != nil {
		experiments := slices.Clone(search.Experiments())
		for _, r := range part.Runs {
			if r.OfSizing() {
				experiments = appendOnce(experiments, r.Experiment)
			}
		}
		name = "sizing " + finding.NameExperiments(slices.Sorted(slices.Values(experiments)))
	}
	appendMark(&f, "these are steps of "+name+", whose report has the verdict")
	return f, err
}

// searchBehind returns the verdict of the search whose steps are in the charted part of a workload. It
// returns nil if there is none, or if the user has selected steps in order to compare them.
func searchBehind(whole, part *concluded.Workload) *verdict.Verdict {
	hasSteps := func(w *concluded.Workload, v *verdict.Verdict) bool {
		return slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Experiment == v.Experiment })
	}
	conclusion := whole.SearchVerdict()
	if conclusion != nil && hasSteps(part, conclusion) {
		return conclusion
	}
	for _, v := range whole.Sizings() { // a chart may fall back on runs that the conclusion does not rest on
		if hasSteps(part, v) && (conclusion != nil || !hasSteps(whole.Basis(), v)) {
			return v
		}
	}
	return nil
}
