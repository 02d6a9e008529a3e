package verdict

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
)

// describeRequired sets the findings about the required targets.
func (v *Verdict) describeRequired(results []comparison.TargetResult) {
	var workloads []string
	byWorkload := map[string][]comparison.TargetResult{}
	for _, r := range results {
		if r.Required == "" {
			continue
		}
		if byWorkload[r.Workload] == nil {
			workloads = append(workloads, r.Workload)
		}
		byWorkload[r.Workload] = append(byWorkload[r.Workload], r)
		if !slices.Contains(v.Required, r.Target) {
			v.Required = append(v.Required, r.Target)
		}
	}
	// A target may not apply to every workload, and those that it does not apply to come last.
	unjudged := func(ref string) int {
		if slices.ContainsFunc(byWorkload[ref], func(r comparison.TargetResult) bool { return r.Result != targetcheck.NotJudged }) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(workloads, func(a, b string) int { return unjudged(a) - unjudged(b) })
	for _, ref := range workloads {
		sentences := targetcheck.FindingOf(byWorkload[ref]).Sentences()
		if len(workloads) > 1 && len(sentences) > 0 {
			sentences[0] = ref + ": " + sentences[0]
		}
		v.addFinding(sentences)
	}
}
