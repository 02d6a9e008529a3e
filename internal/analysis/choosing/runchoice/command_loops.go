package runchoice

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// command describes a pool as a step of a loop. A point is a store, a size and the values that the question compares.
// A variant is every other setting that does not belong to the store, such as a parameter or a label.
type command struct {
	*pool
	quality string
	class   string // its quality and conditions
	variant string
	loop    string // equal for the commands of one loop
}

// commands finds the loops among the pools. Commands of one class and variant form a block, without the variations of
// a store's configuration. Blocks form a loop if they measured the same points with the same kind of command.
func (c *Candidates) commands() []*command {
	store := c.setups.indexes(storeKey)
	points := slices.Concat(c.setups.indexes(storeKey, "nodes", "threads"), c.axes)
	variant := c.setups.independentOf(points)
	conditions := c.setups.conditions()
	decided := map[string]bool{} // the variants in which one pool compares stores with enough repeats
	for _, p := range c.pools {
		if len(c.axes) == 0 && p.weight.repeated && c.comparesStores(p) {
			decided[c.describe(p, variant)] = true
		}
	}
	var commands []*command
	for _, p := range c.pools {
		own := &command{pool: p, variant: c.describe(p, variant)}
		tooShort := !p.weight.repeated && (decided[own.variant] || !p.weight.measured)
		own.quality = fmt.Sprint(p.weight.valid, p.weight.measured, tooShort, c.tryOuts[p])
		own.class = own.quality + c.describe(p, conditions)
		commands = append(commands, own)
	}
	variations := c.variations(commands, points)
	blockOf := func(own *command) string { return own.class + own.variant + variations[own] }
	shapes := map[string]map[string]bool{}
	for _, own := range commands {
		if !c.isSelfContained(own.pool) {
			addAll(shapes, blockOf(own), c.setups.distinct(choiceOf(own.pool), points))
			addAll(shapes, blockOf(own), map[string]bool{c.describe(own.pool, store) + c.setups.labelsOf(own.setups[0], c.axes): true})
		}
	}
	for _, own := range commands {
		own.loop = own.class + sorted(shapes[blockOf(own)])
	}
	return commands
}

// variations returns the configuration of each command that ran a store with another version or other options at fewer
// points. In a comparison of stores, each store keeps one configuration: of equally large ones, the first.
func (c *Candidates) variations(commands []*command, points []int) map[*command]string {
	store := c.setups.indexes(storeKey)
	independent := c.setups.independentOf(slices.Concat(c.setups.indexes("nodes"), c.axes))
	configuration := moreslices.Filter(c.setups.configuration(), func(key int) bool { return slices.Contains(independent, key) })
	lines := map[string]map[string]bool{}
	each := func(visit func(own *command, m member, store, line string)) {
		for _, own := range slices.SortedFunc(slices.Values(commands), func(a, b *command) int { return newerPoolFirst(b.pool, a.pool) }) {
			for _, m := range choiceOf(own.pool) {
				group := own.class + own.variant + c.setups.project(m.setup(), store)
				visit(own, m, group, group+c.setups.project(m.setup(), configuration))
			}
		}
	}
	each(func(_ *command, m member, _, line string) {
		addAll(lines, line, map[string]bool{c.setups.project(m.setup(), points): true})
	})
	main := map[string]string{}
	each(func(_ *command, _ member, store, line string) {
		if len(lines[line]) > len(lines[main[store]]) {
			main[store] = line
		}
	})
	onlyOne := c.asksForStores() && len(store) > 0
	found := map[*command]string{}
	each(func(own *command, _ member, store, line string) {
		if line != main[store] && (onlyOne || len(lines[line]) < len(lines[main[store]])) {
			found[own] = c.describe(own.pool, configuration)
		}
	})
	return found
}

// findLines counts the sizes in each sweep or loop over nodes and threads. The commands of a loop have equal repeats.
func (c *Candidates) findLines() {
	size := c.setups.indexes("nodes", "threads")
	loopOf := func(p *pool) string { return fmt.Sprint(p.line, p.experiments[0].repeats(), len(p.setups)) }
	sizes := map[string]map[string]bool{}
	for _, p := range c.repeats {
		p.line = fmt.Sprint(p.weight.valid, c.describe(p, c.setups.independentOf(size)))
		addAll(sizes, loopOf(p), c.setups.distinct(choiceOf(p), size))
	}
	for _, p := range c.repeats {
		p.sizes = len(sizes[loopOf(p)])
	}
}

// yieldsTo reports whether a newer pool can replace p. Its line must be the same, or have most of the sizes of p's loop.
func (p *pool) yieldsTo(newer *pool) bool {
	return newer.line == p.line || 2*newer.sizes > p.sizes || !p.weight.valid
}

func (c *Candidates) describe(p *pool, keys []int) string {
	return sorted(c.setups.distinct(choiceOf(p), keys))
}

// labelsOf names the labels that a setup has, except for some keys.
func (s Setups) labelsOf(setup int, except []int) (names string) {
	for key, name := range s.Keys {
		if isLabel(name) && s.Values[setup][key] != "" && !slices.Contains(except, key) {
			names += " " + name
		}
	}
	return names
}

func isLabel(name string) bool {
	return name != setupKey && strings.HasPrefix(name, selection.LabelPrefix)
}

func sorted(set map[string]bool) string { return fmt.Sprintf("%q", slices.Sorted(maps.Keys(set))) }

func addAll(sets map[string]map[string]bool, name string, values map[string]bool) {
	if sets[name] == nil {
		sets[name] = map[string]bool{}
	}
	maps.Copy(sets[name], values)
}
