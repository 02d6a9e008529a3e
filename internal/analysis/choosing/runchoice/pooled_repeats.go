package runchoice

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// pool is a set of experiments whose runs count as repeats of each other.
type pool struct {
	experiments []*Experiment // the newest first
	setups      []int         // in ascending order, like the cells of each experiment
	totals      []total       // for each setup
	weight      Weight
	line        string // its settings other than the nodes and threads
	sizes       int    // the nodes and threads that its sweep or loop has measured
	inherits    bool   // the same command had enough repeats before something changed, so the pool ranks as repeated
}

func newerFirst(a, b *Experiment) int {
	return cmp.Or(b.Newest.Compare(a.Newest), cmp.Compare(b.ID, a.ID))
}

// byDesign groups the experiments that have the same setups, the newest first. An invalid
// experiment does not join valid ones, so that repeating it gives a valid conclusion.
func byDesign(experiments []*Experiment) [][]*Experiment {
	for _, e := range experiments {
		slices.SortFunc(e.Cells, func(a, b *Cell) int { return cmp.Compare(a.Setup, b.Setup) })
	}
	return selection.Partition(slices.SortedFunc(slices.Values(experiments), newerFirst), func(e *Experiment) string {
		design := strconv.AppendBool(nil, e.Invalid)
		for _, cell := range e.Cells {
			design = strconv.AppendInt(append(design, ' '), int64(cell.Setup), 10)
		}
		return string(design)
	})
}

// addPools forms the pool of the newest experiment of one design. If that has too few repeats, the newest
// experiment with enough gets a pool too. All others are superseded.
func (c *Candidates) addPools(experiments []*Experiment) {
	if c.request.Listed && !c.request.Pooled {
		experiments = c.currentSessions(experiments)
	}
	p := poolOf(experiments[:1])
	listed := c.request.Pooled || c.request.Listed
	for len(p.experiments) < len(experiments) {
		older := experiments[len(p.experiments):]
		change, contradicts := p.changeSince(older)
		wanted := listed || !experiments[0].standsAlone() && !older[0].standsAlone()
		if contradicts {
			change.EndsPool = wanted
			c.changes = append(c.changes, change)
		}
		rebuilt := wanted && !slices.EqualFunc(older[0].Cells, experiments[0].Cells, sameBuilds)
		changed := contradicts || rebuilt
		if !changed && wanted && !listed { // this is checked last, because it computes a history
			changed = c.changedSince(older[0], experiments[0], p.runs())
		}
		if changed {
			p.inherits = !c.request.Listed && !slices.ContainsFunc(older, (*Experiment).standsAlone) && poolOf(older).weight.repeated
		}
		if changed || !wanted {
			break
		}
		p.add(older[0])
	}
	if !listed {
		p.keep(steadyPart(p.experiments))
	}
	c.repeats = append(c.repeats, p)
	i := slices.IndexFunc(experiments, (*Experiment).standsAlone)
	if i >= 0 && !p.weight.repeated {
		c.repeats = append(c.repeats, poolOf(experiments[i:i+1]))
	}
}

func sameBuilds(a, b *Cell) bool { return slices.Equal(a.Builds, b.Builds) }

// currentSessions keeps the steady sessions of each import that follow the last listed change within that import.
func (c *Candidates) currentSessions(experiments []*Experiment) (kept []*Experiment) {
	sessions := map[int64][]*Experiment{}
	runs := map[int64]int{}
	for _, e := range experiments {
		if sessions[e.ID] == nil || !c.changedSince(e, sessions[e.ID][0], runs[e.ID]) {
			sessions[e.ID] = append(sessions[e.ID], e)
			runs[e.ID] += e.repeats()
		}
	}
	for _, own := range sessions {
		kept = append(kept, steadyPart(own)...)
	}
	slices.SortFunc(kept, newerFirst)
	return kept
}

// changedSince reports whether a listed change keeps an experiment out of a pool that has some runs of each setup.
// The test for contradictions is no substitute: it misses a drift, and a step that few results have followed.
func (c *Candidates) changedSince(older, newest *Experiment, runs int) bool {
	periods := c.request.Periods()
	for i, cell := range older.Cells {
		then, now := periods[cell.Runs[0]], periods[newest.Cells[i].Runs[0]]
		if then.Steps != now.Steps || then.Drift != now.Drift && runs >= runsDuringDrift {
			return true
		}
	}
	return false
}

// standsAlone reports whether the experiment has enough repeats for a verdict.
func (e *Experiment) standsAlone() bool { return e.repeats() >= e.FewestRepeats }

func poolOf(experiments []*Experiment) *pool {
	first := experiments[0]
	p := &pool{totals: make([]total, len(first.Cells))}
	p.weight = Weight{valid: !first.Invalid, measured: !first.Imported, setups: len(first.Cells), newest: first.Newest, experiment: first.ID}
	for _, cell := range first.Cells {
		p.setups = append(p.setups, cell.Setup)
	}
	for _, e := range experiments {
		p.add(e)
	}
	return p
}

func (p *pool) add(e *Experiment) {
	p.experiments = append(p.experiments, e)
	for i, cell := range e.Cells {
		p.totals[i].add(cell)
	}
	p.weight.repeated = p.weight.repeated || p.runs() >= e.FewestRepeats
}

// keep reduces the pool to its newest experiments.
func (p *pool) keep(newest []*Experiment) {
	p.experiments = newest
	p.totals = poolOf(newest).totals
}

// runs returns the typical runs of a setup.
func (p *pool) runs() int { return median(p.totals, func(t total) int { return t.runs }) }

// repeats is like runs, but all pools that have enough for a verdict are equal.
func (p *pool) repeats() int {
	if p.weight.repeated {
		return math.MaxInt
	}
	return p.runs()
}

// repeats returns the typical runs of a cell. The minimum would let a few failed runs disqualify
// a whole experiment.
func (e *Experiment) repeats() int {
	return median(e.Cells, func(c *Cell) int { return len(c.Runs) })
}

func median[T any](items []T, count func(T) int) int {
	counts := make([]int, len(items))
	for i, item := range items {
		counts[i] = count(item)
	}
	slices.Sort(counts)
	return counts[len(counts)/2]
}

// slots returns a text for each setup of a pool, which is equal if two pools measured the same thing. In a
// comparison of stores, that holds across versions, options, labels and machines, unless the request names them.
func (c *Candidates) slots(p *pool) []string {
	var all, lasting []int
	for key := range c.setups.Keys {
		all = append(all, key)
		if c.lasts(key) {
			lasting = append(lasting, key)
		}
	}
	keys, kind := all, "setup"
	if c.comparesStores(p) && len(c.setups.distinct(choiceOf(p), lasting)) == len(p.setups) {
		keys, kind = lasting, "store"
	}
	slots := make([]string, len(p.setups))
	for i, setup := range p.setups {
		slots[i] = kind + c.setups.project(setup, keys)
	}
	return slots
}

func (c *Candidates) comparesStores(p *pool) bool {
	store := c.setups.indexes(storeKey)
	return slices.ContainsFunc(p.setups, func(setup int) bool { return c.setups.distance(setup, p.setups[0], store) > 0 })
}

// dropSuperseded sets the pools, without those whose setups were all measured again by better or equal experiments.
func (c *Candidates) dropSuperseded() {
	outdated := c.outdated()
	measured := map[string][]*pool{}
	c.pools = nil
	for _, p := range c.repeats {
		if outdated[p] {
			continue
		}
		superseded := !c.request.Listed
		supersedes := func(other *pool) bool {
			canReplace := newerPoolFirst(other, p) <= 0 && p.yieldsTo(other) && c.shapes[other] == c.shapes[p]
			return canReplace && (other.repeats() >= p.repeats() || other.weight.grade() > p.weight.grade())
		}
		for _, slot := range c.slots(p) {
			if !slices.ContainsFunc(measured[slot], supersedes) {
				measured[slot] = append(measured[slot], p)
				superseded = false
			}
		}
		if !superseded {
			c.pools = append(c.pools, p)
		}
	}
	c.findTryOuts()
}

// canPool reports whether another pool's runs of the same setup count as repeats.
func (m member) canPool(other member) bool {
	return m.weight.valid == other.weight.valid && sameBuilds(m.newestCell(), other.newestCell()) && !m.total().contradicts(other.total(), changeLevel)
}

// firstOfEach removes the members whose setup an earlier pool of a choice has measured too. Those of
// listed experiments stay if they agree with that pool.
func (c *Candidates) firstOfEach(choice Choice) Choice {
	slots := map[*pool][]string{}
	taken := map[string]bool{}
	measured := map[int]member{}
	return moreslices.Filter(choice, func(m member) bool {
		if slots[m.pool] == nil {
			slots[m.pool] = c.slots(m.pool)
		}
		slot := slots[m.pool][m.index]
		repeated := taken[slot]
		taken[slot] = true
		if first, seen := measured[m.setup()]; seen {
			return c.request.Listed && first.canPool(m)
		}
		measured[m.setup()] = m
		return !repeated
	})
}
