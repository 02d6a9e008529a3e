package runchoice

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"
)

// Two experiments contradict each other if a result differs significantly, and by enough to matter.
const (
	changeLevel = 0.01
	minChange   = 1.1
	// evidentChange needs no test, if the newer experiment has enough repeats without the older.
	evidentChange = 1.25
	// grossChange needs no correction for the number of tests, which single runs could never pass.
	grossChange = 2
)

// Change is the largest difference between two experiments that contradict each other.
type Change struct {
	Before, After *Experiment
	Setup         int
	Result        int     // an index in Cell.Results
	Ratio         float64 // of the geometric means, after to before
	EndsPool      bool    // the experiments would otherwise be pooled
}

// Moments summarizes some numbers.
type Moments struct{ n, sum, squares float64 }

// Add adds a number.
func (m *Moments) Add(value float64) { m.merge(Moments{1, value, value * value}) }

func (m *Moments) merge(other Moments) {
	m.n += other.n
	m.sum += other.sum
	m.squares += other.squares
}

func (m *Moments) mean() float64 { return m.sum / m.n }

// differ reports whether two samples of logarithms are at least a factor apart, and differ by
// Student's t-test. A rank test cannot reach the level with the usual four to six repeats.
func differ(a, b Moments, factor, level float64) bool {
	freedom := a.n + b.n - 2
	if a.n == 0 || b.n == 0 || freedom < 2 {
		return false
	}
	distance := math.Abs(a.mean() - b.mean())
	if distance < math.Log(factor) {
		return false
	}
	if distance >= math.Log(grossChange) {
		level = changeLevel
	}
	variance := (a.squares - a.sum*a.mean() + b.squares - b.sum*b.mean()) / freedom
	if variance <= 0 {
		return true
	}
	t := distance / math.Sqrt(variance*(1/a.n+1/b.n))
	return 2*distuv.StudentsT{Sigma: 1, Nu: freedom}.Survival(t) <= level
}

// total sums the cells of one setup.
type total struct {
	runs    int
	results []Moments
}

func (t *total) add(c *Cell) {
	t.runs += len(c.Runs)
	t.results = append(t.results, make([]Moments, max(0, len(c.Results)-len(t.results)))...)
	for i, result := range c.Results {
		t.results[i].merge(result)
	}
}

func (t *total) contradicts(other *total, level float64) bool {
	shared := min(len(t.results), len(other.results))
	for i := range shared {
		if differ(t.results[i], other.results[i], minChange, level/float64(shared)) {
			return true
		}
	}
	return false
}

// changeSince compares the pool with as many of the preceding experiments as give enough repeats.
func (p *pool) changeSince(older []*Experiment) (Change, bool) {
	before := poolOf(older[:1])
	for _, e := range older[1:] {
		if before.weight.repeated {
			break
		}
		before.add(e)
	}
	// These levels add up to changeLevel, however many experiments the pool grows to.
	n := float64(len(p.experiments))
	level := changeLevel / (n * (n + 1)) / float64(len(p.setups))
	var changes []Change
	for i := range p.totals {
		now, then := &p.totals[i], &before.totals[i]
		change := changeBetween(member{before, i}, member{p, i})
		if now.contradicts(then, level) || p.experiments[0].standsAlone() && change.size() >= math.Log(evidentChange) {
			changes = append(changes, change)
		}
	}
	if len(changes) == 0 {
		return Change{}, false
	}
	change := largest(changes)
	change.After = p.experiments[len(p.experiments)-1]
	return change, true
}

// changeBetween describes the operation that differs most from an older pool to a newer one in one setup.
func changeBetween(a, b member) Change {
	change := Change{Before: a.experiments[0], After: b.experiments[0], Setup: a.setup(), Ratio: 1}
	before, after := a.total().results, b.total().results
	for i := range min(len(before), len(after)) {
		if shift := after[i].mean() - before[i].mean(); math.Abs(shift) > change.size() {
			change.Result = i
			change.Ratio = math.Exp(shift)
		}
	}
	return change
}

func (c Change) size() float64 { return math.Abs(math.Log(c.Ratio)) }

func largest(changes []Change) Change {
	return slices.MaxFunc(changes, func(a, b Change) int { return cmp.Compare(a.size(), b.size()) })
}
