package basis

import (
	"math"
	"slices"
)

// overturning returns the newest of some comparisons that overturns a choice, or nil.
func (c *Candidates) overturning(choice Choice, comparisons []Choice) (newest Choice) {
	if len(c.changes) == 0 {
		return nil
	}
	latest := choice[0].experiments[0]
	for _, other := range comparisons {
		if newerFirst(other[0].experiments[0], latest) < 0 && other.Weight().grade() >= choice.Weight().grade() && c.overturns(other, choice) {
			newest = other
			latest = other[0].experiments[0]
		}
	}
	return newest
}

// overturns reports whether a setup has lost the significant lead that it had over another, in results
// that contradict the older ones. If stores are compared, only the lead of one store over another counts.
func (c *Candidates) overturns(newer, older Choice) bool {
	type remeasured struct {
		contest   string // equal for the setups that are ranked together
		then, now Moments
		changed   bool
	}
	store := c.setups.indexes(storeKey)
	var cases []int
	if len(c.setups.distinct(older, store)) > 1 {
		cases = c.setups.independentOf(store)
	}
	var shared []remeasured
	for _, now := range newer {
		i := slices.IndexFunc(older, func(m member) bool { return m.setup() == now.setup() })
		if i >= 0 {
			shared = append(shared, remeasured{c.setups.project(now.setup(), cases), older[i].overall(), now.overall(), now.conflicts[now.setup()]})
		}
	}
	for _, a := range shared {
		for _, b := range shared {
			led := a.contest == b.contest && a.then.mean() > b.then.mean() && differ(a.then, b.then, leastChange, changeLevel)
			if led && (a.changed || b.changed) && a.now.mean()-b.now.mean() < math.Log(leastRelativeChange) {
				return true
			}
		}
	}
	return false
}

// overall summarizes the member's runs, each by the mean of its operations.
func (m member) overall() (all Moments) {
	for _, e := range m.experiments {
		for _, run := range e.Cells[m.index].Runs {
			if run.Results.n > 0 {
				all.Add(run.Results.mean())
			}
		}
	}
	return all
}
