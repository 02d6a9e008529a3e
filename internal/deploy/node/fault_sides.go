package node

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// FaultSides is the two groups of hosts that a network fault separates. Hosts are given by their index.
// The nodes come first, so the load generator's index is the number of nodes.
type FaultSides struct {
	nodes     []int // the target nodes
	others    []int // the hosts on the other side: nodes, the load generator or both
	direction load.Way
}

// FaultSidesOf returns the groups that a fault separates, given the fault's target nodes
// (targetNodes). The targets can still reach each other. The exception is a fault that
// targets all nodes, which isolates every node.
func FaultSidesOf(f load.PlannedFault, targetNodes []int, nodes int) FaultSides {
	s := FaultSides{nodes: targetNodes, direction: f.Way}
	for i := range nodes {
		if f.From != load.FromClients && (f.To == load.ToAll || !slices.Contains(targetNodes, i)) {
			s.others = append(s.others, i)
		}
	}
	if f.From != load.FromNodes {
		s.others = append(s.others, nodes)
	}
	return s
}

// Directions returns the affected link directions, without duplicates.
func (s FaultSides) Directions() []network.Way {
	var directions []network.Way
	if s.direction != load.In {
		directions = network.Ways(s.nodes, s.others)
	}
	if s.direction != load.Out {
		for _, direction := range network.Ways(s.others, s.nodes) {
			if !slices.Contains(directions, direction) {
				directions = append(directions, direction)
			}
		}
	}
	return directions
}

// Describe names the hosts on each side of the fault, and its direction.
func (s FaultSides) Describe(names []string) string {
	list := func(places []int) string {
		var words []string
		for _, i := range places {
			words = append(words, append(slices.Clone(names), record.ClientNode)[i])
		}
		return strings.Join(words, ", ")
	}
	switch s.direction {
	case load.In:
		return "from " + list(s.others) + " to " + list(s.nodes)
	case load.Out:
		return "from " + list(s.nodes) + " to " + list(s.others)
	}
	return "between " + list(s.nodes) + " and " + list(s.others)
}
