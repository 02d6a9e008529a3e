package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
)

// AskedSides returns the sides behind the summary if a query chose their keys or their baseline, and otherwise nil.
func (s *Summary) AskedSides() *difference.Differences {
	if s.asked == nil || s.asked.Split != difference.SplitByKeys && s.asked.Split != difference.SplitWithBaseline {
		return nil
	}
	return s.asked
}

// nameSidesAsAsked gives the sides of the rankings the names of the two selections, so that they
// match the differences. The sentences keep the plain names.
func (s *Summary) nameSidesAsAsked() {
	if s.asked.Split != difference.SplitBySelections || s.Differences == s.asked || len(s.Differences.Sides) != len(s.asked.Sides) {
		return
	}
	names := map[string]string{}
	for i, side := range s.Differences.Sides {
		for _, asked := range s.asked.Sides {
			if slices.ContainsFunc(asked.RunList, func(r *comparison.ComparedRun) bool { return r.ID == side.RunList[0].ID }) {
				names[s.Differences.Name(i)] = asked.Name
			}
		}
	}
	for _, r := range s.Ranking {
		for i := range r.Entries {
			e := &r.Entries[i]
			e.Side, e.Versus = names[e.Side], names[e.Versus]
		}
	}
}
