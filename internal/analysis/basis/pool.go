package basis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// pool is a set of experiments whose runs count as repeats of each other.
type pool struct {
	experiments []*Experiment // the newest first
	setups      []int         // in ascending order, like the cells of each experiment
	totals      []total       // for each setup
	weight      Weight
	// conflicts holds the setups in which the pool contradicts a pool that takes precedence.
	conflicts map[int]bool
}

// Weight decides which of two comparisons takes precedence. Its fields count in their order.
type Weight struct {
	valid      bool
	repeated   bool // often enough for a significance test
	measured   bool // not imported
	setups     int
	length     time.Duration // the longest that one experiment planned to measure a setup
	newest     time.Time
	experiment int64
}

// Compare returns a positive number if w takes precedence, and a negative one if the other does.
func (w Weight) Compare(other Weight) int {
	return cmp.Or(
		cmp.Compare(w.grade(), other.grade()),
		cmp.Compare(w.setups, other.setups),
		cmp.Compare(w.length, other.length),
		w.newest.Compare(other.newest),
		cmp.Compare(w.experiment, other.experiment),
	)
}

// grade ranks the quality of the evidence, whatever its size.
func (w Weight) grade() (grade int) {
	for _, has := range []bool{w.valid, w.repeated, w.measured} {
		grade *= 2
		if has {
			grade++
		}
	}
	return grade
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
		e.relateToRounds()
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

// addPools pools the experiments of one design, from the newest back to the last change. The older
// ones are superseded, unless they are listed or only they have enough repeats.
func (c *Candidates) addPools(experiments []*Experiment) {
	p := poolOf(experiments[:1])
	c.pools = append(c.pools, p)
	for i := 1; i < len(experiments); i++ {
		e := experiments[i]
		change, changed := p.changeSince(experiments[i:])
		if !changed {
			p.add(e)
			continue
		}
		c.changes = append(c.changes, change)
		if !c.listed && (p.weight.repeated || e.repeats() < e.FewestRepeats) {
			return
		}
		p.conflictEverywhere()
		p = poolOf(experiments[i : i+1])
		p.conflictEverywhere()
		c.pools = append(c.pools, p)
	}
}

func (p *pool) conflictEverywhere() {
	for _, setup := range p.setups {
		p.conflicts[setup] = true
	}
}

func poolOf(experiments []*Experiment) *pool {
	first := experiments[0]
	p := &pool{totals: make([]total, len(first.Cells)), conflicts: map[int]bool{}}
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
	repeats := cmp.Or(e.MostRepeats, e.repeats())
	p.weight.length = max(p.weight.length, time.Duration(repeats)*cmp.Or(e.Duration, time.Second))
	p.weight.repeated = p.weight.repeated || median(p.totals, func(t total) int { return t.runs }) >= e.FewestRepeats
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

// name lists the pool's experiments, for the name of a series.
func (p *pool) name() string {
	const most = 3
	var ids []string
	for _, e := range slices.Backward(p.experiments) {
		ids = append(ids, strconv.FormatInt(e.ID, 10))
	}
	if len(ids) > most {
		return fmt.Sprintf("%d and %d earlier", p.experiments[0].ID, len(ids)-1)
	}
	return strings.Join(ids, "+")
}

// separateOverlaps compares the pools that have only some setups in common. A pool is superseded
// if it is contradicted, and newer pools that take precedence have all its setups.
func (c *Candidates) separateOverlaps() {
	first := map[int]member{} // by setup
	var current []*pool
	for _, p := range c.pools {
		var changes []Change
		replaced := !c.listed
		for _, m := range choiceOf(p) {
			other, shared := first[m.setup()]
			replaced = replaced && shared && newerFirst(other.experiments[0], p.experiments[0]) < 0
			switch {
			case !shared:
				first[m.setup()] = m
			case !p.conflicts[m.setup()] && m.total().contradicts(other.total(), changeLevel/float64(len(p.setups))):
				p.conflicts[m.setup()] = true
				changes = append(changes, changeBetween(m, other))
			}
		}
		if len(changes) > 0 {
			c.changes = append(c.changes, largest(changes))
		}
		if len(changes) == 0 || !replaced {
			current = append(current, p)
		}
	}
	c.pools = current
}
