package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the recommendation of a sizing experiment.

// Recommendation names the smallest cluster of each store that meets the targets and survives a failed node.
func (s Sizing) Recommendation() string {
	if s.Status == judge.Violated || s.Status == judge.Incomplete {
		return ""
	}
	chosen := s.recommendedClusters()
	if len(chosen) == 0 {
		return "No cluster is known to meet " + s.nameTargets() + " and to survive a failed node."
	}
	return "Recommended: " + joinFewNames(chosen) + ", " + s.reason(len(chosen)) + "."
}

// Recommended splits the [Sizing.Recommendation] into a title and a sentence. Both are empty if no cluster qualifies.
// The sentence is also empty if no other size was measured.
func (s Sizing) Recommended() (title, reason string) {
	chosen := s.recommendedClusters()
	oneSize := every(s.Candidates, func(c SizedCandidate) bool { return c.Nodes == s.Candidates[0].Nodes })
	switch {
	case len(chosen) == 0:
		return "", ""
	case oneSize:
		return "Recommended: " + strings.Join(chosen, " or "), ""
	case len(chosen) == 1:
		return "Recommended: " + chosen[0], "It is " + s.reason(1) + "."
	}
	return "Recommended: " + strings.Join(chosen, " or "), "They are " + s.reason(len(chosen)) + "."
}

func (s Sizing) reason(clusters int) string {
	if clusters == 1 {
		return fmt.Sprintf("the smallest cluster that met %s and survives a failed node", s.nameTargets())
	}
	return fmt.Sprintf("the smallest clusters that met %s and survive a failed node", s.nameTargets())
}

func (s Sizing) recommendedClusters() (chosen []string) {
	for _, sizes := range s.byStore() {
		best := slices.IndexFunc(sizes, func(c SizedCandidate) bool { return c.passed() && c.Survives })
		if best >= 0 {
			smaller := slices.ContainsFunc(sizes[:best], func(c SizedCandidate) bool { return c.open() && c.Survives })
			doubt := format.If(smaller, " (a smaller cluster is inconclusive or not judged)")
			chosen = append(chosen, sizes[0].Store+" on "+format.Count(sizes[best].Nodes, "node")+doubt)
		}
	}
	return chosen
}

func (c SizedCandidate) passed() bool { return c.Status == judge.Passed }
func (c SizedCandidate) open() bool   { return c.Status == judge.TargetNotJudged }

// byStore groups the candidates that differ only in their size, the smallest first.
func (s Sizing) byStore() [][]SizedCandidate {
	groups := selection.Partition(s.Candidates, func(c SizedCandidate) string { return c.Store })
	for _, sizes := range groups {
		slices.SortStableFunc(sizes, func(a, b SizedCandidate) int { return cmp.Compare(a.Nodes, b.Nodes) })
	}
	return groups
}
