package runchoice

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

const versionKey = "store-version"

// successors returns, for each pool, the newer pools of the same command. Fewer repeats make a command a
// try-out, which succeeds a pool only if nothing better has measured a store's new version.
func (c *Candidates) successors() map[*pool][]*pool {
	found := map[*pool][]*pool{}
	if c.request.Listed {
		return found
	}
	byCommand := map[string][]*pool{}
	for _, p := range slices.SortedFunc(slices.Values(c.repeats), newerPoolFirst) {
		command := c.commandOf(p)
		newer := byCommand[command]
		byCommand[command] = append(newer, p)
		repeats := min(p.experiments[0].repeats(), p.experiments[0].FewestRepeats)
		for _, other := range newer[:min(len(newer), maxSuccessors)] {
			if other.experiments[0].repeats() >= repeats {
				found[p] = append(found[p], other)
			}
		}
		if found[p] == nil && len(newer) > 0 && c.isUpgrade(p, newer[0]) {
			found[p] = newer[:1]
		}
	}
	return found
}

// maxSuccessors bounds the work for nightly jobs, each of which has a pool of its own.
const maxSuccessors = 16

func newerPoolFirst(a, b *pool) int { return newerFirst(a.experiments[0], b.experiments[0]) }

func (c *Candidates) isUpgrade(older, newer *pool) bool {
	keys := c.setups.indexes(storeKey, versionKey)
	return !maps.Equal(c.setups.distinct(choiceOf(older), keys), c.setups.distinct(choiceOf(newer), keys))
}

// commandOf returns a text that is equal for pools that differ only in what changes over time. A pool of one
// store keeps its labels and machine, because those pair it with the pools of other stores.
func (c *Candidates) commandOf(p *pool) string {
	ofStores := c.comparesStores(p)
	var keys, unversioned []int
	for key, name := range c.setups.Keys {
		if c.lasts(key) || !ofStores && !belongsToStore(name) {
			keys = append(keys, key)
		}
		if c.lasts(key) || name != versionKey {
			unversioned = append(unversioned, key)
		}
	}
	setups := c.setups.distinct(choiceOf(p), keys)
	if len(setups) < len(p.setups) { // it sweeps an option or a version
		setups = c.setups.distinct(choiceOf(p), unversioned)
	}
	return fmt.Sprintf("%t %t %d %q", p.weight.valid, p.weight.measured, len(p.setups), slices.Sorted(maps.Keys(setups)))
}

// outdated returns the pools that their successors replace. Those of a single store stay as the "before" of a
// comparison, unless the store is compared with others.
func (c *Candidates) outdated() map[*pool]bool {
	severalStores := slices.Contains(c.setups.Keys, storeKey)
	found := map[*pool]bool{}
	for p, newer := range c.successors() {
		switch {
		case !slices.ContainsFunc(newer, p.yieldsTo):
		case c.comparesStores(p):
			found[p] = true
		case severalStores:
			found[p] = c.asksForStores() && !c.selectsPoints() || c.isUpgrade(p, newer[0])
		}
	}
	return found
}

func (c *Candidates) asksForStores() bool {
	return c.byStore || slices.Contains(c.request.Named, storeKey)
}

// selectsPoints reports whether the selection may cut a sweep, which then looks like the same command as its try-outs.
func (c *Candidates) selectsPoints() bool {
	return slices.ContainsFunc(c.request.Named, func(key string) bool {
		return key == "threads" || key == "nodes" || strings.HasPrefix(key, selection.ParamPrefix)
	})
}
