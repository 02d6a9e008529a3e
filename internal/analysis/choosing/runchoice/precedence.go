package runchoice

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
)

// sortComparisons puts the best evidence first, then the largest comparison, and then the newest. A third
// store adds nothing to the size, so an experiment that drops one still takes over. A comparison of stores
// is as large as any older one whose main setup it has measured again.
func (c *Candidates) sortComparisons() {
	store := c.setups.indexes(storeKey)
	cases := c.setups.independentOf(store)
	lasting := moreslices.Filter(cases, func(key int) bool { return c.lasts(key) })
	oldestFirst := slices.SortedStableFunc(slices.Values(c.comparisons), func(a, b Choice) int {
		return newerFirst(b[0].experiments[0], a[0].experiments[0])
	})
	sizes := map[member]int{}
	byMainSetup := map[string]int{}
	for _, choice := range oldestFirst {
		size := len(c.setups.distinct(choice, cases))
		if len(c.setups.distinct(choice, store)) > 1 && !c.demoted[choice[0].pool] {
			size *= 2
			for setup := range c.setups.distinct(choice, lasting) {
				size = max(size, byMainSetup[setup])
			}
			byMainSetup[c.setups.project(c.setups.mainOf(choice), lasting)] = size
		}
		sizes[choice[0]] = size
	}
	slices.SortStableFunc(c.comparisons, func(a, b Choice) int {
		return cmp.Or(c.demotion(a[0].pool)-c.demotion(b[0].pool), b[0].standing()-a[0].standing(), sizes[b[0]]-sizes[a[0]])
	})
}

// standing ranks a pool like Weight.grade, but a finished experiment outranks a stopped one even if that has enough repeats.
func (p *pool) standing() int {
	return rank(p.weight.valid, p.weight.measured, !p.experiments[0].Stopped, p.weight.repeated)
}

// lasts reports whether two experiments that differ in a key measured different things.
func (c *Candidates) lasts(key int) bool {
	name := c.setups.Keys[key]
	return c.request.Listed || !changesOverTime(name) || slices.Contains(c.request.Named, name)
}

// mainOf returns the setup that a headline about a choice describes.
func (s Setups) mainOf(choice Choice) int {
	count := func(m member, name string) int {
		n, _ := strconv.Atoi(s.project(m.setup(), s.indexes(name))) // 0 if the key does not vary
		return n
	}
	size := func(m member) design.Size {
		once := slices.ContainsFunc(m.experiments[0].Cells, func(c *Cell) bool { return c.Setup == m.setup() && c.Once })
		return design.Size{Nodes: count(m, "nodes"), Threads: count(m, "threads"), Once: once}
	}
	return slices.MinFunc(choice, func(a, b member) int { return design.MainFirst(size(a), size(b)) }).setup()
}

// Weight describes the evidence of a comparison.
type Weight struct {
	valid      bool
	repeated   bool // often enough for a significance test
	measured   bool // not imported
	setups     int
	newest     time.Time
	experiment int64
}

// Compare returns a positive number if w is the better or larger comparison, and a negative one if the other is.
func (w Weight) Compare(other Weight) int {
	return cmp.Or(cmp.Compare(w.grade(), other.grade()), cmp.Compare(w.setups, other.setups), other.order(w))
}

// order sorts by precedence: the best evidence first, and then the newest.
func (w Weight) order(other Weight) int {
	return cmp.Or(cmp.Compare(other.grade(), w.grade()), other.newest.Compare(w.newest), cmp.Compare(other.experiment, w.experiment))
}

// grade ranks the quality of the evidence, whatever its size.
func (w Weight) grade() int { return rank(w.valid, w.measured, w.repeated) }

// rank returns a number that orders lists of merits, of which the first counts most.
func rank(merits ...bool) (grade int) {
	for _, has := range merits {
		grade *= 2
		if has {
			grade++
		}
	}
	return grade
}
