package runchoice

import (
	"cmp"
	"math"
	"slices"
	"strconv"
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
func byDesign(experiments []*Experiment) (designs [][]*Experiment) {
	known := map[string]int{}
	for _, e := range slices.SortedFunc(slices.Values(experiments), newerFirst) {
		slices.SortFunc(e.Cells, func(a, b *Cell) int { return cmp.Compare(a.Setup, b.Setup) })
		design := strconv.AppendBool(nil, e.Invalid)
		for _, cell := range e.Cells {
			design = strconv.AppendInt(append(design, ' '), int64(cell.Setup), 10)
		}
		i, seen := known[string(design)]
		if !seen {
			i = len(designs)
			known[string(design)] = i
			designs = append(designs, nil)
		}
		designs[i] = append(designs[i], e)
	}
	return designs
}

// fewestForInterval is the number of runs that the confidence interval of a median needs.
const fewestForInterval = 6

// addPools forms the pool of the newest experiment of one design. If that has too few repeats, the newest
// experiment with enough gets a pool too. All others are superseded. A pool stops growing once it has enough,
// because a slow drift contradicts no neighbouring experiment, and would be averaged away.
func (c *Candidates) addPools(experiments []*Experiment) {
	if c.request.Listed && !c.request.Pooled {
		experiments = newestSessions(experiments)
	}
	p := poolOf(experiments[:1])
	c.repeats = append(c.repeats, p)
	for len(p.experiments) < len(experiments) {
		older := experiments[len(p.experiments):]
		change, changed := p.changeSince(older)
		enough := experiments[0].isSettledBy(median(p.totals, func(t total) int { return t.runs }))
		wanted := c.request.Pooled || c.request.Listed || !enough && !older[0].standsAlone()
		if changed {
			change.EndsPool = wanted
			p.inherits = !c.request.Listed && !slices.ContainsFunc(older, (*Experiment).standsAlone) && poolOf(older).weight.repeated
			c.changes = append(c.changes, change)
		}
		if changed || !wanted {
			break
		}
		p.add(older[0])
	}
	i := slices.IndexFunc(experiments, (*Experiment).standsAlone)
	if i >= 0 && !p.weight.repeated {
		c.repeats = append(c.repeats, poolOf(experiments[i:i+1]))
	}
}

// newestSessions keeps only as many sessions of each import as give enough repeats.
func newestSessions(experiments []*Experiment) (kept []*Experiment) {
	repeats := map[int64]int{}
	for _, e := range experiments {
		if !e.isSettledBy(repeats[e.ID]) {
			kept = append(kept, e)
		}
		repeats[e.ID] += e.repeats()
	}
	return kept
}

// isSettledBy reports whether a pool of such experiments has enough runs. Those that must be pooled for a
// verdict are also pooled for an interval.
func (e *Experiment) isSettledBy(runs int) bool {
	return runs >= e.FewestRepeats && (e.standsAlone() || runs >= fewestForInterval)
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
	p.weight.repeated = p.weight.repeated || median(p.totals, func(t total) int { return t.runs }) >= e.FewestRepeats
}

// repeats returns the typical runs of a setup. All pools that have enough for a verdict are equal.
func (p *pool) repeats() int {
	if p.weight.repeated {
		return math.MaxInt
	}
	return median(p.totals, func(t total) int { return t.runs })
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
	return len(c.setups.distinct(choiceOf(p), c.setups.indexes(storeKey))) > 1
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
	return m.weight.valid == other.weight.valid && !m.total().contradicts(other.total(), changeLevel)
}

// firstOfEach removes the members whose setup an earlier pool of a choice has measured too. Those of
// listed experiments stay if they agree with that pool.
func (c *Candidates) firstOfEach(choice Choice) Choice {
	slots := map[*pool][]string{}
	taken := map[string]bool{}
	measured := map[int]member{}
	return slices.DeleteFunc(slices.Clone(choice), func(m member) bool {
		if slots[m.pool] == nil {
			slots[m.pool] = c.slots(m.pool)
		}
		slot := slots[m.pool][m.index]
		repeated := taken[slot]
		taken[slot] = true
		if first, seen := measured[m.setup()]; seen {
			return !c.request.Listed || !first.canPool(m)
		}
		measured[m.setup()] = m
		return repeated
	})
}
