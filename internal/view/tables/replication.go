package tables

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Replication returns the table of each store's results by cluster size, or none if the size does not vary.
func Replication(s *summary.Summary) []Named {
	claim := s.Findings.BySetup
	r := claim.Replication
	if r == nil {
		return nil
	}
	rounds := format.If(r.StateRounds() != "", ", in the same rounds")
	n := Named{
		Name:    "Cluster sizes with " + format.JoinNames(finding.Threads.Name(r.Threads), r.Settings) + rounds + format.If(r.ByCost, ". "+r.Explanation()),
		Columns: []Column{{Name: "result"}, {Name: "store"}},
	}
	for _, nodes := range r.Nodes {
		n.Columns = append(n.Columns, Column{finding.Nodes.Name(nodes), true})
	}
	for _, result := range r.Results {
		name := result.Name()
		for _, store := range claim.StoreNames.Sorted(claim.Stores) {
			row := []string{name, claim.StoreNames.Name(store)}
			for size := range r.Nodes {
				row = append(row, result.Format(slices.Index(claim.Stores, store), size))
			}
			n.Rows = append(n.Rows, row)
			name = ""
		}
	}
	return []Named{n}
}
