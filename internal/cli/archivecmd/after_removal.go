package archivecmd

import (
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/model/record"
)

// This file adjusts accepted changes to the removal of experiments.

// ShortenAcceptances takes the experiments' results out of the kept acceptances, and returns those that it changed.
func ShortenAcceptances(kept []record.Acceptance, h *results.History, experiments []int64) (shortened []record.Acceptance) {
	for i, a := range kept {
		left := history.AcceptedResultsWithout(h.Series, a, experiments)
		if left < a.Results {
			kept[i].Results = left
			shortened = append(shortened, kept[i])
		}
	}
	return shortened
}
