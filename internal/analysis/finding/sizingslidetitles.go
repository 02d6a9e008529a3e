package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// Headrooms says up to which load the candidates passed, starting with the largest.
func (s Sizing) Headrooms() (sentences []string) {
	var multiples []float64
	for _, c := range s.Candidates {
		multiples = append(multiples, c.Headroom)
	}
	slices.SortFunc(multiples, func(a, b float64) int { return cmp.Compare(b, a) })
	var clauses, without []string
	multiples = slices.Compact(multiples)
	for i, multiple := range multiples {
		who, n := s.name(func(c SizedCandidate) bool { return c.Headroom == multiple && (multiple > 0 || c.PassedAbove == 0) })
		if i > 0 && i == len(multiples)-1 && n > 2 && multiple > 0 {
			who = "the others"
		}
		switch {
		case n == 0:
		case multiple > 0:
			candidates := strings.Replace(who, allCandidates, "all candidates", 1)
			clauses = append(clauses, format.Exact(multiple)+"×"+phrase.If(i == 0, " the required one")+" for "+candidates)
		case n == len(s.Candidates):
			without = append(without, "No candidate is known to pass at any load.")
		default:
			without = append(without, "No load is known to pass for "+who+".")
		}
	}
	if clauses != nil {
		sentences = append(sentences, "The highest load known to pass is "+strings.Join(clauses, ", and ")+".")
	}
	return slices.Concat(sentences, without, s.passesAboveHeadroom())
}

// StateUnsteady says that some candidates were measured before their performance had settled.
func StateUnsteady(names []string) string {
	return "the warm-up of " + joinFewNames(names) + " was not steady"
}

const allCandidates = "All candidates"

// name names and counts some candidates.
func (s Sizing) name(wanted func(SizedCandidate) bool) (who string, n int) {
	var names []string
	for _, c := range s.Candidates {
		if wanted(c) {
			names = append(names, c.Name)
		}
	}
	if len(names) > 1 && len(names) == len(s.Candidates) {
		return allCandidates, len(names)
	}
	return joinFewNames(names), len(names)
}

// Failover is the range of the outages of one store, or of all.
type Failover struct {
	Store   string
	Outages string // such as "1.2–1.9 s"
}

// StateFailovers says how long writes stopped. Of many stores, it gives only the range of all.
func StateFailovers(stores []Failover, all string, bothFailures bool) string {
	const mostStores = 3
	text := all
	if len(stores) <= mostStores {
		var clauses []string
		for _, f := range stores {
			clauses = append(clauses, f.Outages+" with "+f.Store)
		}
		text = List(clauses)
	}
	if bothFailures {
		return "When the leader crashes or goes silent, writes stop for " + text + "."
	}
	return "When the leader is killed, writes stop for " + text + "."
}

// StateSurvival says how many failed nodes the clusters of each size survive.
func StateSurvival(nodes, survives []int) string {
	var clauses []string
	for i, n := range nodes {
		verb := [2]string{" survives ", " survive "}[min(max(n-1, 0), 1)]
		clauses = append(clauses, format.Count(n, "node")+verb+format.Count(survives[i], "failed node"))
	}
	return "By the stores' guarantees, " + List(clauses) + "."
}
