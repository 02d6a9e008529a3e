package runchoice

import (
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// extent describes how much a pool has measured.
type extent struct {
	*pool
	stores, cases, slots map[string]bool
}

// followsLoop reports whether a pool added a size to a loop of commands, with fewer repeats than most of them.
func (e extent) followsLoop(all []extent) bool {
	var commands, longer int
	for _, other := range all {
		if other.line != e.line || len(other.cases) < len(e.cases) {
			continue
		}
		commands++
		if e.repeats() < other.repeats() && e.experiments[0].repeats() < other.experiments[0].repeats() {
			longer++
		}
	}
	return 2*longer > commands
}

// triesOut reports whether a pool measured a part of a sweep again, or added to it with fewer repeats.
func (e extent) triesOut(sweep extent) bool {
	isLarger := len(e.cases) > len(sweep.cases) || !e.yieldsTo(sweep.pool)
	if isLarger || e.weight.valid && !sweep.weight.valid || e.weight.measured != sweep.weight.measured {
		return false
	}
	smaller := len(e.cases) < len(sweep.cases) || e.sizes < sweep.sizes && overlap(e.slots, sweep.slots)
	shorter := e.repeats() < sweep.repeats()
	if shorter {
		return overlap(e.slots, sweep.slots) || smaller && overlap(e.stores, sweep.stores)
	}
	return smaller && overlap(e.slots, sweep.slots) && includes(sweep.cases, e.cases)
}

// findTryOuts finds the pools that must not join a sweep. Of those, a comparison of stores keeps its precedence
// if it has enough repeats, or if it alone has a store that was asked for.
func (c *Candidates) findTryOuts() {
	c.tryOuts = map[*pool]bool{}
	c.demoted = map[*pool]bool{}
	if c.request.Listed {
		return
	}
	store := c.setups.indexes(storeKey)
	cases := c.setups.independentOf(store)
	var extents []extent
	for _, p := range c.pools {
		e := extent{p, c.setups.distinct(choiceOf(p), store), c.setups.distinct(choiceOf(p), cases), map[string]bool{}}
		for i, slot := range c.slots(p) {
			e.slots[slot] = true
			e.slots[fmt.Sprint(p.setups[i])] = true
		}
		extents = append(extents, e)
	}
	swept := map[string]bool{}
	for _, e := range extents {
		triesOut := func(sweep extent) bool {
			return e.triesOut(sweep) && (len(c.axes) == 0 || c.variesAxes(sweep.pool))
		}
		c.tryOuts[e.pool] = slices.ContainsFunc(extents, triesOut) || e.followsLoop(extents)
		if !c.tryOuts[e.pool] {
			maps.Copy(swept, e.stores)
		}
	}
	for _, e := range extents {
		needed := e.weight.repeated || c.asksForStores() && !includes(swept, e.stores)
		c.demoted[e.pool] = c.tryOuts[e.pool] && (len(e.stores) == 1 || !needed)
	}
}

// WithoutTryOuts is like [Candidates.Current], but takes from try-outs only the values that the request names.
func (c *Candidates) WithoutTryOuts() Choice {
	sweeps := moreslices.Filter(c.pools, func(p *pool) bool { return !c.tryOuts[p] })
	return c.complete(c.firstOfEach(choiceOf(sweeps...)), c.wantedBy(c.request.Named, nil))
}

// demotion orders the demoted try-outs after the other pools of the same validity.
func (c *Candidates) demotion(p *pool) (rank int) {
	if !p.weight.valid {
		rank = 2
	}
	if c.demoted[p] {
		rank++
	}
	return rank
}
