// Package matrix has the statistics of experiments that vary the store, the nodes and the threads.
//
// Findings compare the stores in each setup separately, by the rules in setupleads.go. [Analyze]
// averages over the setups instead, which only the JSON member `matrix` still shows.
package matrix

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// Input holds the primary metric of a matrix.
type Input struct {
	Runs           []Run
	Values         [len(finding.MatrixKeys)][]string // of each dimension, in ascending order
	HigherIsBetter bool
	Margin         float64 // for equivalence, as a fraction
	Looks          []int   // the rounds each time that the experiment was extended
	// Incomparable returns the reason why the cells a cannot be called better or worse than their
	// counterparts b, or "".
	Incomparable func(a, b []finding.Position) string
}

// Run is the result of one run.
type Run struct {
	At    finding.Position
	Round int     // rounds are numbered from 0
	Value float64 // positive and finite
}

// Result holds the averages of a matrix.
type Result struct {
	Effects []Effect // at least one, in the order of the dimensions
	Rounds  int
	// Groups holds the stores that are like for like, the largest group first and the best store
	// first in each. It is empty if there is only one store.
	Groups [][]Store
}

// SameCells reports whether two results compare the same values over the same cells.
func (r Result) SameCells(other Result) bool {
	a, b := r.Effects[0], other.Effects[0]
	lacks := func(at finding.Position) bool { return !slices.Contains(b.Over, at) }
	return slices.Equal(a.Values, b.Values) && len(a.Over) == len(b.Over) && !slices.ContainsFunc(a.Over, lacks)
}

// Store is the geometric mean of one store over cells and rounds.
type Store struct {
	Name     string
	Estimate stats.Estimate
}

// Analyze estimates the effects. It reports false if half of the runs are in incomplete rounds, or
// if the values of the first dimension that varies have no cell in common.
func Analyze(in Input) (Result, bool) {
	g := newGrid(in)
	if 2*g.omitted >= len(in.Runs) {
		return Result{}, false
	}
	r := Result{Rounds: g.rounds}
	for i, values := range in.Values {
		dim := finding.Dimension(i)
		switch over := g.commonCells(dim, values...); {
		case len(values) < 2:
		case len(over) > 0:
			r.Effects = append(r.Effects, g.effect(dim, over))
		case len(r.Effects) == 0:
			return Result{}, false
		}
	}
	if len(in.Values[finding.Stores]) > 1 {
		r.Groups = g.groupStores(r.Effects[0].Over)
	}
	return r, len(r.Effects) > 0
}

// groupStores computes Result.Groups from the given cells.
func (g *grid) groupStores(over []finding.Position) (groups [][]Store) {
	var stores []Store
	for _, name := range g.Values[finding.Stores] {
		means := g.means(finding.Stores, name, over)
		for round := range means {
			means[round] = math.Exp(means[round])
		}
		stores = append(stores, Store{name, stats.GeometricMean(means)})
	}
	slices.SortStableFunc(stores, func(a, b Store) int { return cmp.Compare(g.sign*b.Estimate.Value, g.sign*a.Estimate.Value) })
	for _, s := range stores {
		i := slices.IndexFunc(groups, func(group []Store) bool { return g.incomparable(finding.Stores, group[0].Name, s.Name, over) == "" })
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], s)
	}
	slices.SortStableFunc(groups, func(a, b []Store) int { return len(b) - len(a) })
	return groups
}
