package runchoice

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// closestSettings keeps, of the runs in which a store was measured by itself, those whose settings are the closest to
// another store's, and the other points of their sweeps. Each value that the selection names is kept.
func (c *Candidates) closestSettings(choice Choice, by []string) Choice {
	store := c.setups.indexes(storeKey)
	if !slices.Equal(by, []string{storeKey}) || len(c.setups.distinct(choice, store)) < 2 {
		return choice
	}
	named := slices.Concat(store, c.setups.indexes(c.request.Named...))
	sides := map[string]Choice{}
	for _, m := range choice {
		if !c.comparesStores(m.pool) {
			side := c.setups.project(m.setup(), named)
			sides[side] = append(sides[side], m)
		}
	}
	order := c.closerPairFirst()
	var axes []int
	for key, name := range c.setups.Keys {
		if IsAxis(name) {
			axes = append(axes, key)
		}
	}
	variant, line := c.setups.independentOf(axes), c.setups.independentOf(c.setups.indexes("nodes", "threads"))
	kept := map[member]bool{}
	for _, side := range sides {
		others := moreslices.Filter(choice, func(m member) bool { return !c.setups.agree(m, side[0], store) })
		for _, closest := range c.counterparts(side, others, order) {
			for _, m := range side {
				kept[m] = kept[m] || c.setups.agree(m, closest, line) || m.pool == closest.pool && c.setups.agree(m, closest, variant)
			}
		}
	}
	return moreslices.Filter(choice, func(m member) bool { return kept[m] || c.comparesStores(m.pool) })
}

// pair holds the runs of two stores.
type pair struct{ own, other member }

// counterparts returns, for each setup of the other stores that a side has measured too, the side's closest runs. If it
// has measured none of them, it returns the side's part of the closest pair.
func (c *Candidates) counterparts(side, others Choice, order func(a, b pair) int) (found Choice) {
	cases := c.setups.independentOf(c.setups.indexes(storeKey))
	byCase := map[string]Choice{}
	for _, m := range side {
		in := c.setups.project(m.setup(), cases)
		byCase[in] = append(byCase[in], m)
	}
	closestTo := func(other member, among Choice) pair {
		return pair{slices.MinFunc(among, func(a, b member) int { return order(pair{a, other}, pair{b, other}) }), other}
	}
	for _, other := range others {
		if alike := byCase[c.setups.project(other.setup(), cases)]; len(alike) > 0 {
			found = append(found, closestTo(other, alike).own)
		}
	}
	if len(found) > 0 {
		return found
	}
	var pairs []pair
	for _, other := range others {
		pairs = append(pairs, closestTo(other, side))
	}
	return Choice{slices.MinFunc(pairs, order).own}
}

// closerPairFirst orders pairs by their validity, then by the differences in their nodes and threads, and then by those
// in all settings. Of equally close pairs, the one whose options most experiments have comes first. The order is the
// same for both stores of a pair.
func (c *Candidates) closerPairFirst() func(a, b pair) int {
	configuration := c.setups.configuration()
	uses := map[string]int{}
	for _, m := range choiceOf(c.repeats...) {
		uses[c.setups.project(m.setup(), configuration)] += len(m.experiments)
	}
	size, all := c.setups.indexes("nodes", "threads"), c.setups.independentOf(nil)
	flaws := func(p pair) []int {
		a, b := p.own.setup(), p.other.setup()
		return []int{
			-rank(p.own.weight.valid) - rank(p.other.weight.valid),
			c.setups.distance(a, b, size),
			c.setups.distance(a, b, all),
			-uses[c.setups.project(a, configuration)] - uses[c.setups.project(b, configuration)],
		}
	}
	newest := func(p pair) (newer, older *pool) {
		if newerPoolFirst(p.own.pool, p.other.pool) < 0 {
			return p.own.pool, p.other.pool
		}
		return p.other.pool, p.own.pool
	}
	return func(a, b pair) int {
		newerA, olderA := newest(a)
		newerB, olderB := newest(b)
		return cmp.Or(slices.Compare(flaws(a), flaws(b)), newerPoolFirst(newerA, newerB), newerPoolFirst(olderA, olderB))
	}
}

// distance counts those of some keys in which two setups differ.
func (s Setups) distance(a, b int, keys []int) (differing int) {
	for _, key := range keys {
		if s.Values[a][key] != s.Values[b][key] {
			differing++
		}
	}
	return differing
}

func (s Setups) agree(a, b member, keys []int) bool {
	return s.distance(a.setup(), b.setup(), keys) == 0
}
