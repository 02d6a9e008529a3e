package finding

import "github.com/benchctl/benchctl/internal/text/format"

// StateUnsteady says that some candidates were measured before their performance had settled.
func StateUnsteady(names []string) string {
	return "the warm-up of " + joinFewNames(names) + " was not steady"
}

// name names and counts some candidates.
func (s Sizing) name(wanted func(SizedCandidate) bool) (who string, n int) {
	var names []string
	for _, c := range s.Candidates {
		if wanted(c) {
			names = append(names, c.Name)
		}
	}
	if len(names) > 1 && len(names) == len(s.Candidates) {
		return "all candidates", len(names)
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
	const maxStores = 3
	text := all
	if len(stores) <= maxStores {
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
		verb := " survives "
		if n > 1 {
			verb = " survive "
		}
		clauses = append(clauses, format.Count(n, "node")+verb+format.Count(survives[i], "failed node"))
	}
	return "By the stores' guarantees, " + List(clauses) + "."
}
