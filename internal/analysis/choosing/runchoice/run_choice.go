// Package runchoice decides which runs of several experiments make up a comparison. It implements the
// rules in docs/reference/selections.md.
//
// A setup is one combination of settings, and a cell holds the runs that one experiment has of one
// setup. A pool is one experiment, or several that count as repeats of each other. A comparison is one
// pool, or several that measured different setups under the same conditions.
//
// Tables cover every current series, and not only the basis. Thresholds have a stricter rule: see
// [ForGate]. Absolute targets, exports and histories also use the runs that a newer experiment has
// superseded. Package history compares the experiments with each other.
package runchoice

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Experiment describes the compared runs that one experiment has of one workload.
type Experiment struct {
	ID       int64
	Newest   time.Time // the start of its last run
	Imported bool
	Paired   bool
	Invalid  bool // a warning invalidates one of its runs
	Stopped  bool // one of its runs was interrupted, and has not been repeated
	Cells    []*Cell

	// FewestRepeats is the number of repeats with which two of its sides can differ significantly.
	FewestRepeats int
}

// Cell holds an experiment's runs of one setup.
type Cell struct {
	Setup int // an index in Setups.Values
	Runs  []int64
	// Results summarizes the logarithms of the primary metric, for each operation. All cells of a
	// setup have the operations in the same order.
	Results []Moments
	Invalid bool // a result is invalid, even if only because most of its requests failed
	Once    bool // see design.RunTerms.Once
	// Builds has the sorted hashes of the runs' plugins. A gate leaves it empty, because every upgrade
	// of benchctl changes them, and that must not change an exit code.
	Builds []string
}

// Request says what a selection asks for.
type Request struct {
	Listed bool     // it names its experiments, so a conclusion uses all that it can
	Pooled bool     // all repeats that agree are pooled, including every session of an import
	Named  []string // the keys of which every selected value must be included
	// SinceUpgrade exempts the listed comparisons that were repeated after a store's version or options changed.
	SinceUpgrade bool
	// Periods places the runs among the changes that their history lists. That is costly, so it is
	// called only if a pool depends on it, and never if Pooled is set.
	Periods func() map[int64]history.Period
}

// Add notes the keys whose values a selection names.
func (r *Request) Add(e *selection.Expression) {
	for _, term := range e.Terms() {
		if strings.HasPrefix(term.String(), "NOT ") {
			continue
		}
		for _, key := range term.Keys() {
			r.Listed = r.Listed || key == "experiment" || key == "run"
			r.Pooled = r.Pooled || key == "run"
			r.Named = append(r.Named, key)
		}
	}
}

// Question says what the user wants to compare.
type Question struct {
	By   []string          // the keys to compare by; empty if any will do
	Base map[string]string // the values of a baseline, which must be included
}

// Candidates holds the comparisons that a workload's experiments allow.
type Candidates struct {
	setups      Setups
	request     Request
	repeats     []*pool // in order of precedence
	pools       []*pool // those that no newer experiment has superseded
	comparisons []Choice
	changes     []Change

	byStore bool             // the question compares stores
	axes    []int            // the other keys that it compares
	shapes  map[*pool]string // empty without axes
	tryOuts map[*pool]bool   // they never join a sweep
	demoted map[*pool]bool   // the try-outs that come after all sweeps
}

// New groups experiments.
func New(setups Setups, experiments []*Experiment, request Request) *Candidates {
	c := &Candidates{setups: setups, request: request}
	for _, repeats := range byDesign(experiments) {
		c.addPools(repeats)
	}
	c.findLines()
	for p, successors := range c.successors() {
		for _, newer := range successors {
			newer.inherits = newer.inherits || p.weight.repeated
		}
	}
	for _, p := range c.repeats {
		p.weight.repeated = p.weight.repeated || p.inherits
	}
	slices.SortFunc(c.repeats, func(a, b *pool) int { return a.weight.order(b.weight) })
	slices.SortStableFunc(c.changes, func(a, b Change) int { return newerFirst(a.After, b.After) })
	c.dropSuperseded()
	c.combine()
	return c
}

// by returns the candidates in which no value of some keys supersedes another.
func (c *Candidates) by(keys []string) *Candidates {
	other := *c
	other.byStore = slices.Contains(keys, storeKey)
	if !other.byStore {
		other.axes = c.setups.indexes(keys...)
	}
	if slices.ContainsFunc(keys, changesOverTime) {
		other.request.Named = slices.Concat(c.request.Named, keys)
	} else if len(other.axes) == 0 && (!other.byStore || c.asksForStores()) {
		return c
	}
	other.findShapes()
	other.dropSuperseded()
	other.combine()
	return &other
}

// Changes returns the contradictions between the experiments, the newest first.
func (c *Candidates) Changes() []Change { return c.changes }

// Current returns the runs of each setup in the first pool that has it. `by` names the keys to compare by.
func (c *Candidates) Current(by ...string) Choice {
	c = c.by(by)
	pools := slices.SortedStableFunc(slices.Values(c.pools), func(a, b *pool) int { return c.demotion(a) - c.demotion(b) })
	return c.firstOfEach(choiceOf(pools...))
}

// Choose returns the runs that answer a question: the first comparison that has everything that the
// question names, or else the first comparison together with the values that it lacks.
func (c *Candidates) Choose(q Question) Choice {
	named := c.request.Named
	if len(q.By) == 0 && slices.Contains(named, storeKey) && slices.Contains(c.setups.Keys, storeKey) {
		q.By = []string{storeKey} // named stores are the sides
	}
	c = c.by(q.By)
	if c.request.Listed {
		return c.listed()
	}
	swept := c.onSweptLines()
	wanted := swept.wantedBy(c.request.Named, q.Base)
	choice := swept.complete(swept.along(swept.first(q, wanted)), wanted)
	return c.closestSettings(c.bestMeasured(c.complete(choice, c.wantedBy(named, q.Base))), q.By)
}

func (c *Candidates) first(q Question, wanted []wish) Choice {
	answering := moreslices.Filter(c.comparisons, func(choice Choice) bool { return c.compares(choice, q.By) })
	for _, choice := range answering {
		shown := c.along(choice)
		lacks := func(w wish) bool { return !w.isMetBy(c.setups, shown) }
		if c.demotion(choice[0].pool) == c.demotion(answering[0][0].pool) && !slices.ContainsFunc(wanted, lacks) {
			return choice
		}
	}
	switch {
	case len(answering) > 0:
		return c.complete(c.along(answering[0]), wanted)
	case len(q.By) > 0:
		return c.assemble(q.By, wanted)
	}
	return c.Current()
}

// Alternatives yields the comparisons by some keys, and then the pools in them.
func (c *Candidates) Alternatives(by []string) iter.Seq[Choice] {
	c = c.by(by)
	return func(yield func(Choice) bool) {
		all := slices.Clone(c.comparisons)
		for _, p := range c.pools {
			all = append(all, choiceOf(p))
		}
		for _, choice := range all {
			if (len(by) == 0 || c.compares(choice, by)) && !yield(c.along(choice)) {
				return
			}
		}
	}
}

// compares reports whether some runs differ in the keys, or in any key if there are none.
// Published results have no repeats, and are only ever a reference for measured ones.
func (c *Candidates) compares(choice Choice, by []string) bool {
	weight := choice.Weight()
	if !weight.measured && !weight.repeated {
		return false
	}
	if len(by) == 0 {
		return weight.setups > 1
	}
	keys := c.setups.indexes(by...)
	if len(c.setups.contested(choice, keys)) > 0 {
		return true
	}
	// Within one experiment, each side may have its own settings.
	return len(c.setups.distinct(choiceOf(choice[0].pool), keys)) > 1
}

// Separately returns the experiments whose findings a conclusion from the chosen runs does not state:
// the most recent ones and the largest. The newest experiment of a pool stands for that pool.
func (c *Candidates) Separately(chosen Choice) (separate []*Experiment) {
	const maxRecent = 3
	if len(c.pools) == 1 {
		return nil
	}
	used := map[*pool]bool{}
	for _, m := range chosen {
		used[m.pool] = true
	}
	pools := slices.Clone(c.pools)
	slices.SortStableFunc(pools, func(a, b *pool) int { return cmp.Compare(len(b.setups), len(a.setups)) })
	largest := pools[0]
	slices.SortFunc(pools, newerPoolFirst)
	for _, p := range pools {
		stated := used[p] && (len(used) == 1 || len(p.setups) == 1 || p.experiments[0].repeats() == 1)
		sameImport := !used[p] && p.experiments[0].ID == chosen[0].experiments[0].ID
		if !stated && !sameImport && (len(separate) < maxRecent || p == largest) {
			separate = append(separate, p.experiments[0])
		}
	}
	return separate
}

// BaselineOffset is added to the IDs in a baseline's archive, so that they cannot collide with those in the candidate's.
const BaselineOffset = int64(1) << 40
