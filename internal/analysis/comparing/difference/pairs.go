package difference

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file compares the sides of a row with each other, and orders them.

// maxPairedSides is the largest number of sides of which every pair is tested in every metric. All pairs
// then form the same families of tests, whichever side is the baseline.
const maxPairedSides = 10

// sidePair identifies a pair of sides by their indexes, the lower one first.
type sidePair struct{ versus, side int }

// Pair returns the cell that compares the later of two sides with the earlier, or nil if they were not compared.
func (c *Cells) Pair(a, b int) *Cell {
	versus, side := min(a, b), max(a, b)
	if versus > 0 {
		return c.pairs[sidePair{versus, side}]
	}
	if c.Cells[side].Difference == nil {
		return nil
	}
	return &c.Cells[side]
}

// Ratio returns how many times worse a side is than another. It is inconclusive if they were not compared.
func (c *Cells) Ratio(m comparison.RunMetric, versus, side int) finding.Ratio {
	cell := c.Pair(versus, side)
	switch {
	case cell == nil:
		return finding.Ratio{Value: math.NaN(), High: math.Inf(1), Outcome: finding.Inconclusive, TooFew: true}
	case side < versus:
		return RatioOf(cell, m).Inverse()
	}
	return RatioOf(cell, m)
}

// Pairs returns the pairs of a row that were compared.
func (d *Differences) Pairs(t *Table, row *Cells) (all []Compared) {
	pairs := slices.Collect(maps.Keys(row.pairs))
	for side := 1; side < len(row.Cells); side++ {
		pairs = append(pairs, sidePair{0, side})
	}
	slices.SortFunc(pairs, func(a, b sidePair) int { return cmp.Or(a.side-b.side, a.versus-b.versus) })
	for _, p := range pairs {
		if cell := row.Pair(p.versus, p.side); cell != nil {
			all = append(all, Compared{Cell: cell, Of: d, Table: t, Row: row, Side: p.side, Versus: p.versus})
		}
	}
	return all
}

// AllPairs is like [Differences.Compared], but includes the pairs without the baseline and [Table.FurtherRows].
func (d *Differences) AllPairs() (all []Compared) {
	for i := range d.Tables {
		for _, row := range d.Tables[i].AllRows() {
			all = append(all, d.Pairs(&d.Tables[i], row)...)
		}
	}
	return all
}

// AllRows returns Rows and FurtherRows.
func (t *Table) AllRows() []*Cells { return slices.Concat(t.Rows, t.FurtherRows) }

// IsPrimary reports whether the row belongs to the workload's primary metric.
func (c *Cells) IsPrimary() bool { return c.Cells[len(c.Cells)-1].Primary }

// addPair compares two sides, unless they are compared already or one has no value. It reports whether it did.
func (c *Cells) addPair(t *Table, a, b int) bool {
	versus, side := min(a, b), max(a, b)
	if versus == 0 || c.Pair(a, b) != nil || len(c.Samples[a].Values) == 0 || len(c.Samples[b].Values) == 0 {
		return false
	}
	cell := &Cell{Estimate: c.Cells[side].Estimate, Primary: c.IsPrimary(), Ran: true}
	cell.between(t.Unit, c.Samples[versus], c.Samples[side])
	if c.pairs == nil {
		c.pairs = map[sidePair]*Cell{}
	}
	c.pairs[sidePair{versus, side}] = cell
	return true
}

func (c *Cells) addEveryPair(t *Table) {
	for side := range c.Cells {
		for versus := range side {
			c.addPair(t, versus, side)
		}
	}
	c.hasEveryPair = true
}

// judgeRankedPairs tests the pairs that rankings need and the tables lack, which happens in a gate and with many
// sides. They are a family of their own, so they never change a comparison with the baseline.
func (d *Differences) judgeRankedPairs() {
	var family []Compared
	for i := range d.Tables {
		t := &d.Tables[i]
		ranksStores := d.BySetup != nil && workload.MetricName(t.Name).OfLatency()
		for _, row := range t.AllRows() {
			if !row.IsPrimary() && !ranksStores && t.Name != d.Primary {
				continue
			}
			for _, p := range row.rankedPairs(t.RunMetric) {
				if row.addPair(t, p.versus, p.side) {
					family = append(family, Compared{Cell: row.pairs[p], Of: d, Table: t, Row: row, Side: p.side, Versus: p.versus})
				}
			}
		}
	}
	ShareNoiseInTables(family)
	judgeUngated(family)
	followValues(family)
}

// rankedPairs pairs each side with the best of its group and with the sides just before it, and the best of each
// group with the best of the first.
func (c *Cells) rankedPairs(m comparison.RunMetric) (pairs []sidePair) {
	groups := c.Groups(m)
	for _, sides := range groups {
		for i, side := range sides {
			rivals := append([]int{sides[0]}, sides[max(0, i-finding.MaxPaired+2):i]...)
			if i == 0 {
				rivals = groups[0][:1]
			}
			for _, rival := range rivals {
				if rival != side {
					pairs = append(pairs, sidePair{min(rival, side), max(rival, side)})
				}
			}
		}
	}
	return pairs
}

// Groups groups the sides that have a value by their guarantees, transport and premise.
// The largest group comes first, and the best side comes first in each group.
func (c *Cells) Groups(m comparison.RunMetric) [][]int {
	var groups [][]int
	known := map[string][]int{} // the groups with the same conditions
	for _, side := range c.bestFirst(m) {
		own := c.Samples[side]
		under := own.Under
		id := fmt.Sprintf("%q %t %t %t %s", under.Promises, under.InProcess, under.Sockets, under.TLS, own.Reserved.Group())
		if under.Unknown { // unknown guarantees count as equal only within one store
			id += fmt.Sprint(under.Drivers)
		}
		unlike := func(other int) bool { return own.Premise.Against(c.Samples[other].Premise) != "" }
		i := slices.IndexFunc(known[id], func(g int) bool { return !slices.ContainsFunc(groups[g], unlike) })
		if i < 0 || under.Unknown && len(under.Drivers) != 1 {
			i = len(known[id])
			known[id] = append(known[id], len(groups))
			groups = append(groups, nil)
		}
		g := known[id][i]
		groups[g] = append(groups[g], side)
	}
	slices.SortStableFunc(groups, func(a, b []int) int { return len(b) - len(a) })
	return groups
}

// bestFirst sorts the sides that have a value. Where possible it goes by their ratios rather than
// by their values, because the ratios of paired runs cancel the machine's drift.
func (c *Cells) bestFirst(m comparison.RunMetric) []int {
	var sides []int
	for side, cell := range c.Cells {
		if cell.Estimate.N > 0 {
			sides = append(sides, side)
		}
	}
	wins := make([]int, len(c.Cells))
	ofBaseline := make([]float64, len(c.Cells))
	hasRatios := true
	for _, side := range sides {
		ofBaseline[side] = 1
		if side > 0 {
			ratio := c.Ratio(m, 0, side)
			ofBaseline[side] = ratio.Value
			hasRatios = hasRatios && ratio.Known()
		}
		for i := 0; c.hasEveryPair && i < len(sides); i++ {
			if c.Ratio(m, side, sides[i]).Value > 1 {
				wins[side]++
			}
		}
	}
	if !hasRatios {
		clear(ofBaseline)
	}
	slices.SortStableFunc(sides, func(a, b int) int {
		byValue := m.Order(c.Cells[a].Estimate.Value, c.Cells[b].Estimate.Value)
		return cmp.Or(wins[b]-wins[a], cmp.Compare(ofBaseline[a], ofBaseline[b]), byValue)
	})
	return sides
}
