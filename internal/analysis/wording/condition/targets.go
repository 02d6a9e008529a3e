package condition

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
)

// ReviewJudges reports whether a review, which may be nil, has a sizing's verdict on one of some targets. That verdict
// is about the user's load, so the page does not say who meets those targets under any other.
func ReviewJudges(r *concluded.Review, targets []string) bool {
	if r == nil {
		return false
	}
	for _, source := range r.Sources {
		if !source.Sizing || source.Workload == nil {
			continue
		}
		for _, judged := range source.Workload.Sizings()[0].Required {
			if slices.Contains(targets, judged) {
				return true
			}
		}
	}
	return false
}
