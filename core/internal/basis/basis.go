// Package basis chooses the experiments that a conclusion rests on. An archive holds try-outs,
// imports and experiments with other settings, and a ranking of all their runs would compare
// results that were never measured together.
//
// A group is a set of experiments that can be analyzed together: repeats of one design, and
// simple designs that continue each other along one key. The basis is the newest of the soundest
// groups that answer the question.
package basis

import (
	"cmp"
	"slices"
	"time"
)

// Experiment describes the compared runs that one experiment has of one workload.
type Experiment struct {
	ID       int64
	Newest   time.Time // the start of its last run
	Imported bool
	Paired   bool
	Invalid  bool // a warning invalidates one of its runs
	Cells    []Cell
}

// Cell is one combination of settings.
type Cell struct {
	Values []string // one for each key
	Runs   int
}

// Question says what a conclusion compares.
type Question struct {
	Keys []string // their values define the sides
	// Baseline, if set, holds the values of a side that the basis must have.
	Baseline []string
}

// Soundness grades the evidence of a group.
type Soundness int

// The grades, from the worst to the best.
const (
	Invalid    Soundness = iota
	FewRepeats           // too few for a significance test
	Pooled               // enough repeats, but from imports or from several experiments
	Sound                // one experiment has enough repeats
)

// enoughRepeats is the fewest repeats with which two sides can differ significantly.
const enoughRepeats = 4

// Candidates holds the groups of a workload's experiments.
type Candidates struct {
	keys   keys
	groups []*group // the soundest first, and then the newest
}

// Choice is the basis of a conclusion.
type Choice struct {
	Experiments []int64 // in ascending order
	Soundness   Soundness
	Newest      time.Time
}

// New groups experiments whose cells have values for the named keys.
func New(names []string, experiments []Experiment) *Candidates {
	c := &Candidates{keys: names}
	c.groups = pool(experiments)
	for key, name := range c.keys {
		if isContinuable(name) {
			c.groups = c.keys.joinAlong(key, c.groups)
		}
	}
	slices.SortFunc(c.groups, func(a, b *group) int { return cmp.Or(cmp.Compare(b.soundness, a.soundness), newerFirst(a, b)) })
	return c
}

// Choose returns the basis for the first of the questions that has an answer with enough repeats,
// or else for the first that has any answer. It reports false if no runs answer any question.
func (c *Candidates) Choose(questions ...Question) (Choice, bool) {
	for _, least := range []Soundness{Pooled, FewRepeats, Invalid} {
		groups := slices.DeleteFunc(slices.Clone(c.groups), func(g *group) bool {
			return g.soundness < least || g.imported && g.soundness < Pooled // such as published results
		})
		for _, q := range questions {
			sides := c.keys.sidesOf(q)
			chosen := c.measuredTogether(groups, sides)
			if chosen == nil {
				chosen = c.measuredApart(groups, sides)
			}
			if chosen != nil {
				return Choice{slices.Sorted(slices.Values(chosen.experiments)), chosen.soundness, chosen.newest}, true
			}
		}
	}
	return Choice{}, false
}

// Grades returns the grades of some experiments, which must be in ascending order.
func (c *Candidates) Grades(experiments []int64) map[Soundness]bool {
	grades := map[Soundness]bool{}
	for _, g := range c.groups {
		for _, id := range g.experiments {
			if _, listed := slices.BinarySearch(experiments, id); listed {
				grades[g.soundness] = true
			}
		}
	}
	return grades
}

// measuredTogether returns the first group that has several sides in one case, or nil. A trial
// with some of the sides does not displace a larger experiment with all of them.
func (c *Candidates) measuredTogether(groups []*group, sides sides) *group {
	var best *group
	for _, g := range groups {
		if sides.compared(g) && (best == nil || c.covers(g, best, sides)) {
			best = g
		}
	}
	return best
}

// covers reports whether an older group has more runs than a newer one, and further sides, of
// the same store versions on the same machine.
func (c *Candidates) covers(older, newer *group, sides sides) bool {
	if older.soundness < newer.soundness || older.runs() <= newer.runs() {
		return false
	}
	subjects := slices.Concat(sides.keys, c.keys.indexes(storeKey, versionKey, machineKey))
	has, wanted := older.distinct(subjects), newer.distinct(subjects)
	for subject := range wanted {
		if !has[subject] {
			return false
		}
	}
	return len(older.distinct(sides.keys)) > len(newer.distinct(sides.keys))
}

// measuredApart assembles a comparison of sides that were never measured together. It starts with
// the first group that shares a case with another side, and adds the first such group of each
// missing side. It returns nil if no two sides share a case.
func (c *Candidates) measuredApart(groups []*group, sides sides) *group {
	casesOf, sidesIn := make([]map[string]bool, len(groups)), map[string]map[string]bool{}
	for i, g := range groups {
		casesOf[i] = g.distinct(sides.cases)
		sides.addByCase(g, sidesIn)
	}
	for first, anchor := range groups {
		opposed := slices.ContainsFunc(anchor.cells, func(cell Cell) bool { return len(sidesIn[project(cell, sides.cases)]) > 1 })
		if !opposed || !sides.hasBaseline(anchor) {
			continue
		}
		joined, have := anchor, anchor.distinct(sides.keys)
		for i, g := range groups {
			if own := g.distinct(sides.keys); overlap(casesOf[i], casesOf[first]) && !overlap(own, have) {
				joined, have = join(joined, g), union(have, own)
			}
		}
		if joined != anchor {
			return joined
		}
	}
	return nil
}
