package matrix

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// Departure is the ratio of the cells Pair.At, which differs from the overall ratio.
type Departure struct {
	finding.Pair
	// Reversed is set if the order is significantly the opposite of the overall order or, if there is
	// none, of another departure's.
	Reversed bool
}

// departure is a set of cells whose ratio may differ from the overall ratio.
type departure struct {
	overall finding.Pair
	at      finding.Position
	over    []finding.Position
	shift   float64 // the mean log-ratio minus the overall one
	p       float64
	own     Departure
}

// size returns the magnitude of the shift without its rounding error. The two halves of a matrix
// always depart equally far, and that error must not decide which of them is named.
func (d departure) size() float64 {
	const precision = 1e-9
	return math.Round(math.Abs(d.shift) / precision)
}

// candidates tests each value of the other keys, and each single cell, against an overall ratio.
// This includes the cells that only these two values have in common.
func (g *grid) candidates(f Effect, overall finding.Pair) (all []departure) {
	a, b := overall.Ahead, overall.Behind
	cells := g.commonCells(f.Dimension, a, b)
	if overall.Incomparable == "" {
		cells = slices.DeleteFunc(cells, func(at finding.Position) bool { return g.incomparable(f.Dimension, a, b, []finding.Position{at}) != "" })
	}
	var places []finding.Position
	for other, values := range g.Values {
		for _, value := range values {
			if finding.Dimension(other) != f.Dimension && len(values) > 1 {
				places = append(places, finding.Position{}.With(finding.Dimension(other), value))
			}
		}
	}
	expected := g.leads(f.Dimension, a, b, f.Over)
	for _, at := range append(places, cells...) {
		over := slices.DeleteFunc(slices.Clone(cells), func(cell finding.Position) bool { return !at.Contains(cell) })
		if len(over) == 0 || slices.Equal(over, f.Over) || slices.ContainsFunc(all, func(d departure) bool { return slices.Equal(d.over, over) }) {
			continue
		}
		shifts := g.leads(f.Dimension, a, b, over)
		for round := range shifts {
			shifts[round] -= expected[round]
		}
		all = append(all, departure{overall: overall, at: at, over: over, shift: average(shifts), p: stats.CompareLogRatios(shifts, significance).P})
	}
	return all
}

// departures returns the cells whose ratio differs from the overall one, significantly and by more
// than the margin.
func (g *grid) departures(f Effect) (named []Departure) {
	var all []departure
	if f.Dimension == finding.Stores {
		for _, r := range f.Pairs {
			if r.Incomparable == "" || !slices.ContainsFunc(f.Pairs, func(o finding.Pair) bool { return o.Incomparable == "" }) {
				all = append(all, g.candidates(f, r)...)
			}
		}
	} else {
		all = g.candidates(f, f.widest())
	}
	// Nodes and threads interact even if the stores are identical. With Benjamini-Hochberg, those
	// true departures would raise the level at which single stores are named.
	level := stats.LogRatiosLevelAfter(g.Looks, departureLevels[f.Dimension]/float64(max(1, len(all))))
	if f.Dimension == finding.Stores {
		ps := make([]float64, len(all))
		for i, d := range all {
			ps[i] = d.p
		}
		level = g.sharedLevel(ps, departureLevels[f.Dimension])
	}
	all = slices.DeleteFunc(all, func(d departure) bool {
		return math.IsNaN(d.p) || d.p > level || math.Abs(d.shift) <= math.Log1p(g.Margin)
	})
	for i, d := range all {
		all[i].own.Pair = g.compare(f.Dimension, d.overall.Ahead, d.overall.Behind, d.over, DetailLevel)
		all[i].own.At = d.at
	}
	for i, d := range all {
		opposes := func(r finding.Pair) bool { return r.Ratio.Behind() && r.Mirrors(d.own.Pair) }
		all[i].own.Reversed = d.own.Ratio.Behind() && (opposes(d.overall) ||
			!d.overall.Ratio.Behind() && slices.ContainsFunc(all, func(o departure) bool { return opposes(o.own.Pair) }))
	}
	rank := func(d departure) int { return slices.Index([]bool{d.own.Reversed, true}, true) }
	slices.SortStableFunc(all, func(a, b departure) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(b.size(), a.size()), cmp.Compare(b.own.Ratio.Value, a.own.Ratio.Value))
	})
	for _, d := range all {
		implies := func(wider departure) bool {
			// A cell that departs much further than the others is what shifts the wider set.
			const further = 1.5
			return wider.at != d.at && wider.at.Contains(d.at) && wider.overall.Matches(d.overall) &&
				wider.shift/d.shift > 1/further && (wider.own.Reversed || !d.own.Reversed)
		}
		if !slices.ContainsFunc(all, implies) {
			named = append(named, d.own)
		}
	}
	return named
}

// DetailLevel is the significance level of a departure's own interval, and of the regressions in a
// matrix whose sides are not shown to differ.
const DetailLevel = 0.01
