// Package acceptances adjusts accepted changes to the removal of experiments.
package acceptances

import (
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/analysis/history"
)

// Shorten takes the experiments' results out of the kept acceptances, and returns those that it changed.
func Shorten(kept []record.Acceptance, h *results.History, experiments []int64) (shortened []record.Acceptance) {
	for i, a := range kept {
		left := history.AcceptedResultsWithout(h.Series, a, experiments)
		if left < a.Results {
			kept[i].Results = left
			shortened = append(shortened, kept[i])
		}
	}
	return shortened
}
