package runchoice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// lineKeys returns the keys that distinguish the lines along the question's axes.
func (c *Candidates) lineKeys() []int {
	return moreslices.Filter(c.setups.independentOf(c.axes), func(key int) bool { return c.lasts(key) })
}

// onSweptLines narrows a question about an option to the pools whose settings have valid runs of several of its values, if any do.
// Every other run has the option's default, and could otherwise become the baseline.
func (c *Candidates) onSweptLines() *Candidates {
	if len(c.axes) != 1 || !tunesServer(c.setups.Keys[c.axes[0]]) {
		return c
	}
	splits := func(key string) bool { return SplitsSweep(key, c.setups.Keys[c.axes[0]]) }
	keys := c.setups.indexes(moreslices.Filter(c.setups.Keys, splits)...)
	values := map[string]map[string]bool{}
	for _, m := range choiceOf(c.pools...) {
		if m.weight.valid {
			addAll(values, c.setups.project(m.setup(), keys), c.setups.distinct(Choice{m}, c.axes))
		}
	}
	isSwept := func(setup int) bool { return len(values[c.setups.project(setup, keys)]) > 1 }
	swept := *c
	swept.pools = moreslices.Filter(c.pools, func(p *pool) bool {
		return slices.ContainsFunc(p.setups, isSwept) || p.weight.valid && c.variesAxes(p)
	})
	if len(swept.pools) == 0 {
		return c
	}
	swept.combine()
	return &swept
}

// findShapes describes each pool apart from its values of the axes. The commands of a loop along them have equal shapes.
func (c *Candidates) findShapes() {
	c.shapes = map[*pool]string{}
	if len(c.axes) == 0 || c.request.Listed {
		return
	}
	keys := c.lineKeys()
	for _, p := range c.repeats {
		c.shapes[p] = fmt.Sprint(len(c.setups.distinct(choiceOf(p), c.axes)), c.describe(p, keys))
	}
}

// wholeLines takes each line from the sweep or loop that has the most values, and returns the other runs too. A loop
// over a parameter or an option rarely repeats the default, so other commands may add the values that it lacks.
func (c *Candidates) wholeLines(choice Choice) (lines, rest Choice) {
	if len(c.shapes) == 0 {
		return choice, nil
	}
	keys := c.lineKeys()
	lineOf := func(m member) string { return c.setups.project(m.setup(), keys) }
	sourceOf := func(m member) string { return lineOf(m) + c.shapes[m.pool] }
	values := map[string]map[string]bool{}
	for _, m := range choice {
		addAll(values, sourceOf(m), c.setups.distinct(Choice{m}, c.axes))
	}
	owners := map[string]member{}
	for _, m := range choice {
		owner, found := owners[lineOf(m)]
		if !found || len(values[sourceOf(m)]) > len(values[sourceOf(owner)]) {
			owners[lineOf(m)] = m
		}
	}
	ofSize := slices.Contains(c.setups.indexes("nodes", "threads"), c.axes[0])
	for _, m := range choice {
		owner := owners[lineOf(m)]
		adds := !ofSize && !c.variesAxes(owner.pool) && !values[sourceOf(owner)][c.setups.project(m.setup(), c.axes)]
		if adds || sourceOf(m) == sourceOf(owner) {
			lines = append(lines, m)
		} else {
			rest = append(rest, m)
		}
	}
	return lines, rest
}

// crosses reports whether a sweep of nodes and a sweep of threads share a setup. If they were joined, one of them
// would replace a point of the other. A question along an axis needs no such rule, because it takes whole lines.
func (c *Candidates) crosses(a, b Choice) bool {
	if len(c.axes) > 0 || c.request.Listed {
		return false
	}
	sweepsOnly := func(choice Choice, swept, fixed string) bool {
		return len(c.setups.distinct(choice, c.setups.indexes(swept))) > 1 && len(c.setups.distinct(choice, c.setups.indexes(fixed))) == 1
	}
	nodesThenThreads := sweepsOnly(a, "nodes", "threads") && sweepsOnly(b, "threads", "nodes")
	threadsThenNodes := sweepsOnly(a, "threads", "nodes") && sweepsOnly(b, "nodes", "threads")
	points := c.setups.indexes(storeKey, "nodes", "threads")
	return (nodesThenThreads || threadsThenNodes) && overlap(c.setups.distinct(a, points), c.setups.distinct(b, points))
}

// bestMeasured replaces each pool that is part of no sweep or loop. Of the pools that have the same setups, it takes
// the one with the most repeats, and then the newest.
func (c *Candidates) bestMeasured(choice Choice) Choice {
	if len(c.shapes) == 0 {
		return choice
	}
	choice = slices.Clone(choice)
	used := map[*pool][]int{} // the positions in the choice
	commands := map[string]int{}
	for i, m := range choice {
		if used[m.pool] == nil {
			commands[c.shapes[m.pool]]++
		}
		used[m.pool] = append(used[m.pool], i)
	}
	for p, positions := range used {
		if c.variesAxes(p) || commands[c.shapes[p]] > 1 {
			continue
		}
		lacksSetup := func(other *pool) bool {
			return slices.ContainsFunc(positions, func(i int) bool { return !slices.Contains(other.setups, choice[i].setup()) })
		}
		best := slices.MaxFunc(moreslices.Filter(c.pools, func(p *pool) bool { return !lacksSetup(p) }), func(a, b *pool) int {
			return cmp.Or(a.weight.grade()-b.weight.grade(), cmp.Compare(a.repeats(), b.repeats()), newerPoolFirst(b, a))
		})
		for _, i := range positions {
			choice[i] = member{best, slices.Index(best.setups, choice[i].setup())}
		}
	}
	return choice
}

// onLinesOf returns those of some added runs that agree with a choice in the keys, apart from the axes, or else all.
func (c *Candidates) onLinesOf(choice, added Choice, keys []int) Choice {
	keys = moreslices.Filter(keys, func(key int) bool { return !slices.Contains(c.axes, key) })
	lines := c.setups.distinct(choice, keys)
	if len(c.axes) == 0 || !overlap(lines, c.setups.distinct(added, keys)) {
		return added
	}
	return moreslices.Filter(added, func(m member) bool { return lines[c.setups.project(m.setup(), keys)] })
}

// along keeps the runs of separate commands that differ only in the question's axes. If there are none, the runs may
// also differ in other options, then in the values of their labels, which often name the change, and last in any label.
func (c *Candidates) along(choice Choice) Choice {
	if len(c.axes) == 0 {
		return choice
	}
	hasAxisLabel := func(m member) bool { return c.setups.labelsOf(m.setup(), nil) != c.setups.labelsOf(m.setup(), c.axes) }
	labelled := moreslices.Filter(choice, hasAxisLabel)
	if len(c.setups.distinct(labelled, c.axes)) > 1 {
		choice = labelled
	}
	cases := c.setups.independentOf(c.axes)
	strict := slices.Clone(cases)
	for key, name := range c.setups.Keys {
		isOption := strings.HasPrefix(name, selection.OptionPrefix) && !NamesBuild(name)
		if isOption && !slices.Contains(c.axes, key) && len(labelled) == 0 {
			strict = append(strict, key)
		}
	}
	loose := moreslices.Filter(cases, func(key int) bool { return !isLabel(c.setups.Keys[key]) })
	attempts := [][]int{strict, cases, loose, loose} // the last attempt also ignores which labels a run has
	for i, keys := range attempts {
		keys = moreslices.Filter(keys, func(key int) bool { return c.setups.Keys[key] != selection.Paired })
		lineOf := func(m member) string {
			if i == len(attempts)-1 {
				return c.setups.project(m.setup(), keys)
			}
			return c.setups.project(m.setup(), keys) + c.setups.labelsOf(m.setup(), c.axes)
		}
		lines := map[string]map[string]bool{}
		sweeps := map[*pool]map[string]bool{}
		for _, m := range choice {
			addAll(lines, lineOf(m), map[string]bool{c.setups.project(m.setup(), c.axes): true})
			if sweeps[m.pool] == nil {
				sweeps[m.pool] = c.setups.distinct(choiceOf(m.pool), c.axes)
			}
		}
		kept := moreslices.Filter(choice, func(m member) bool { return len(lines[lineOf(m)]) >= 2 || len(sweeps[m.pool]) >= 2 })
		if len(kept) > 0 {
			return kept
		}
	}
	return choice
}
