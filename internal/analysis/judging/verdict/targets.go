package verdict

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// describeRequired sets the findings about the required targets.
func (v *Verdict) describeRequired(results []comparison.TargetResult) {
	required := moreslices.Filter(results, func(r comparison.TargetResult) bool { return r.Required != "" })
	for _, r := range required {
		if !slices.Contains(v.Required, r.Target) {
			v.Required = append(v.Required, r.Target)
		}
	}
	// A target may not apply to every workload, and those that it does not apply to come last.
	unjudged := func(own []comparison.TargetResult) int {
		if slices.ContainsFunc(own, func(r comparison.TargetResult) bool { return r.Result != targetcheck.NotJudged }) {
			return 0
		}
		return 1
	}
	workloads := selection.Partition(required, func(r comparison.TargetResult) string { return r.Workload })
	slices.SortStableFunc(workloads, func(a, b []comparison.TargetResult) int { return unjudged(a) - unjudged(b) })
	for _, own := range workloads {
		sentences := targetcheck.FindingOf(own).Sentences()
		if len(workloads) > 1 && len(sentences) > 0 {
			sentences[0] = own[0].Workload + ": " + sentences[0]
		}
		v.addFinding(sentences)
	}
}
