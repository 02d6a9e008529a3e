package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// An existing cluster cannot be resized. An experiment that needs a headline therefore compares
// such clusters whatever their sizes, and the headline names each size.

// describeOwnSizes names the size of each store, or returns "" if the stores are compared size by size.
func (g *setupGrid) describeOwnSizes() string {
	runs := g.Workload.Runs
	existing := func(r *comparison.Run) bool { return r.Budget > 0 && r.Setup.External }
	if len(g.stores) < 2 || slices.Contains(g.Keys, "nodes") || !slices.ContainsFunc(runs, existing) || !selection.Varies(runs, "nodes") {
		return ""
	}
	var sizes []string
	for _, side := range g.Sides {
		sizes = append(sizes, side.RunList[0].Store+" on "+format.Count(side.RunList[0].Nodes, "node"))
	}
	slices.Sort(sizes)
	return finding.List(sizes)
}

// sizeKeys returns the keys of a setup's size.
func (g *setupGrid) sizeKeys() []string {
	if g.ownSizes != "" {
		return []string{"threads"}
	}
	return []string{"nodes", "threads"}
}

// nodesOf returns the cluster size of a run's setup, or 0 if each store has its own.
func (g *setupGrid) nodesOf(r *comparison.Run) int {
	if g.ownSizes != "" {
		return 0
	}
	return r.Nodes
}
