package runchoice

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Choice is a set of runs.
type Choice []member

// member stands for a pool's runs of one setup.
type member struct {
	*pool
	index int // in pool.setups
}

func (m member) setup() int    { return m.setups[m.index] }
func (m member) total() *total { return &m.totals[m.index] }

func (m member) newestCell() *Cell { return m.experiments[0].Cells[m.index] }

func choiceOf(pools ...*pool) (choice Choice) {
	for _, p := range pools {
		for i := range p.setups {
			choice = append(choice, member{p, i})
		}
	}
	return choice
}

// Key is equal for equal choices.
func (c Choice) Key() string {
	members := make([]string, len(c))
	for i, m := range c {
		members[i] = fmt.Sprint(m.newestCell().Runs[0], len(m.experiments))
	}
	slices.Sort(members)
	return strings.Join(members, ",")
}

// Count returns the number of runs.
func (c Choice) Count() (runs int) {
	for _, m := range c {
		runs += m.total().runs
	}
	return runs
}

// Runs returns the IDs of the runs.
func (c Choice) Runs() map[int64]bool {
	runs := make(map[int64]bool, c.Count())
	for _, m := range c {
		for _, e := range m.experiments {
			for _, run := range e.Cells[m.index].Runs {
				runs[run] = true
			}
		}
	}
	return runs
}

// Weight returns the weight of the first pool, with the setups of all.
func (c Choice) Weight() Weight {
	weight := c[0].weight
	weight.setups = len(c)
	return weight
}

// combine forms the comparisons, and sorts them by precedence.
func (c *Candidates) combine() {
	c.comparisons = nil
	store := c.setups.indexes(storeKey)
	// A store that is measured later has no partner to be paired with, and needs its own warm-up.
	cases := slices.DeleteFunc(c.setups.independentOf(store), func(key int) bool { return IsMethod(c.setups.Keys[key]) })
	open := map[string]int{}  // the comparisons that further pools can join
	later := map[string]int{} // by their first setups; a comparison of stores joins those that were measured after it
	for _, command := range c.commands() {
		own := choiceOf(command.pool)
		setups := "setups " + command.quality + c.describe(command.pool, cases)
		key := setups
		i, found := open[key]
		if !found && c.comparesStores(command.pool) {
			i, found = later[key]
		}
		joins := found && !overlap(c.setups.distinct(own, store), c.setups.distinct(c.comparisons[i], store))
		if !joins && !c.isSelfContained(command.pool) {
			key = "loop " + command.loop
			i, found = open[key]
			joins = found && !c.crosses(own, c.comparisons[i])
		}
		if joins {
			c.comparisons[i] = append(c.comparisons[i], own...)
			continue
		}
		if _, isOpen := open[key]; !isOpen {
			open[key] = len(c.comparisons)
		}
		if _, known := later[setups]; !known && !c.comparesStores(command.pool) {
			later[setups] = len(c.comparisons)
		}
		c.comparisons = append(c.comparisons, own)
	}
	for i := 0; i < len(c.comparisons); i++ {
		lines, rest := c.wholeLines(c.comparisons[i])
		c.comparisons[i] = c.firstOfEach(lines)
		if len(rest) > 0 {
			c.comparisons = append(c.comparisons, rest)
		}
	}
	c.sortComparisons()
}

// isSelfContained reports whether a pool has findings that further setups would dissolve: it is
// paired, a matrix, or a comparison of named setups. Only further stores can join it.
func (c *Candidates) isSelfContained(p *pool) bool {
	varying := func(names ...string) (n int) {
		for _, key := range c.setups.indexes(names...) {
			if len(c.setups.distinct(choiceOf(p), []int{key})) > 1 {
				n++
			}
		}
		return n
	}
	if p.experiments[0].repeats() == 1 || !p.weight.measured && !c.comparesStores(p) || len(p.setups) == 1 {
		return false
	}
	if len(c.axes) > 0 && !c.variesAxes(p) {
		return false
	}
	return p.experiments[0].Paired || varying(setupKey) > 0 || varying(storeKey, "nodes", "threads")+varying(dimension.AxisKeys()...) > 1
}

func (c *Candidates) variesAxes(p *pool) bool { return len(c.setups.distinct(choiceOf(p), c.axes)) > 1 }

// wish is a set of values that a choice must have for some keys.
type wish struct {
	keys   []int
	values map[string]bool
	// optional means that values with other settings are only wanted if there is nothing else to compare.
	optional bool
}

func (w wish) isMetBy(s Setups, choice Choice) bool {
	return includes(s.distinct(choice, w.keys), w.values)
}

func (c *Candidates) everyValueOf(names ...string) wish {
	keys := c.setups.indexes(names...)
	return wish{keys: keys, values: c.setups.distinct(c.Current(), keys)}
}

func (c *Candidates) wantedBy(named []string, base map[string]string) (wanted []wish) {
	for _, name := range named {
		w := c.everyValueOf(name)
		if isLabel(name) {
			delete(w.values, "")
		}
		wanted = append(wanted, w)
	}
	keys := c.setups.indexes(slices.Sorted(maps.Keys(base))...)
	var values []string
	for _, key := range keys {
		values = append(values, base[c.setups.Keys[key]])
	}
	return append(wanted, wish{keys: keys, values: map[string]bool{encode(values): true}})
}

// contested returns the combinations of other settings with which a choice has several values of some keys.
func (s Setups) contested(choice Choice, keys []int) map[string]bool {
	cases := s.independentOf(keys)
	sideIn, contested := map[string]string{}, map[string]bool{}
	for _, m := range choice {
		in, side := s.project(m.setup(), cases), s.project(m.setup(), keys)
		if other, seen := sideIn[in]; seen && other != side {
			contested[in] = true
		}
		sideIn[in] = side
	}
	return contested
}

// assemble compares values of some keys that no single comparison has. It returns all current runs if
// no two values were measured with otherwise equal settings.
func (c *Candidates) assemble(by []string, wanted []wish) Choice {
	sides := c.everyValueOf(by...)
	sides.optional = true
	cases, contested := c.setups.independentOf(sides.keys), c.setups.contested(c.Current(), sides.keys)
	for _, choice := range c.comparisons {
		if overlap(c.setups.distinct(choice, cases), contested) {
			return c.complete(choice, append([]wish{sides}, wanted...))
		}
	}
	return c.Current()
}

// complete adds the runs of each wanted value that a choice lacks. It takes them from the first
// comparison that measured the value with otherwise equal settings, or else from the first that has it.
func (c *Candidates) complete(choice Choice, wanted []wish) Choice {
	choice = slices.Clone(choice)
	for _, w := range wanted {
		cases := c.setups.independentOf(w.keys)
		has, measured := c.setups.distinct(choice, w.keys), c.setups.distinct(choice, cases)
		for _, anySettings := range []bool{false, true} {
			if anySettings && w.optional && len(has) > 1 {
				break
			}
			for _, other := range c.closestFirst(cases, measured) {
				missing := moreslices.Filter(other, func(m member) bool {
					value := c.setups.project(m.setup(), w.keys)
					return !has[value] && w.values[value]
				})
				if anySettings || overlap(c.setups.distinct(missing, cases), measured) {
					missing = c.onLinesOf(choice, missing, cases)
					choice = append(choice, missing...)
					maps.Copy(has, c.setups.distinct(missing, w.keys))
				}
			}
		}
	}
	return choice
}

// closestFirst returns the comparisons, starting with those that have all of some cases and are no try-outs.
func (c *Candidates) closestFirst(keys []int, cases map[string]bool) []Choice {
	var closest, others []Choice
	for _, choice := range c.comparisons {
		if c.demotion(choice[0].pool) == 0 && choice[0].weight.measured && includes(c.setups.distinct(choice, keys), cases) {
			closest = append(closest, choice)
		} else {
			others = append(others, choice)
		}
	}
	return append(closest, others...)
}
