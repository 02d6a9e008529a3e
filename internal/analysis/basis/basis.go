// Package basis decides which runs of several experiments make up a comparison. It implements the
// rule in docs/guides/queries.md.
//
// A setup is one combination of settings, and a cell holds the runs that one experiment has of one
// setup. Experiments with the same setups and consistent results form a pool. Pools that were
// measured under the same conditions form a comparison.
//
// A quick test must not remove a finding. Invalid experiments, imports and experiments with too few
// repeats are therefore combined only with their own kind, and come after the others whatever their
// size. Any other smaller experiment takes over the conclusion only if it overturns the ranking.
//
// Tables and thresholds cover every selected series, and not only the basis. Absolute targets, exports
// and histories also use the runs that a newer experiment has superseded.
package basis

import (
	"cmp"
	"iter"
	"slices"
	"time"
)

// Experiment describes the compared runs that one experiment has of one workload.
type Experiment struct {
	ID       int64
	Newest   time.Time // the start of its last run
	Imported bool
	Paired   bool
	Invalid  bool // a warning invalidates one of its runs
	Cells    []*Cell

	Duration    time.Duration // of a measured phase; 0 if unknown
	MostRepeats int           // the limit of an experiment that can stop early, or 0
	// FewestRepeats is the number of repeats with which two of its sides can differ significantly.
	FewestRepeats int
}

// Cell holds an experiment's runs of one setup.
type Cell struct {
	Setup int // an index in Setups.Values
	Runs  []*Run
	// Results summarizes the logarithms of the primary metric, for each operation. All cells of a
	// setup have the operations in the same order.
	Results []Moments

	relative Moments // see Experiment.relateToRounds
}

// Run is one repeat of a cell.
type Run struct {
	ID      int64
	Round   int
	Results Moments // over its operations
}

// Question says what the user asked to see.
type Question struct {
	By    []string          // the keys to compare by; empty if any will do
	Named []string          // the keys of which every selected value must be included
	Base  map[string]string // the values of a baseline, which must be included
}

// Candidates holds the comparisons that a workload's experiments allow.
type Candidates struct {
	setups      Setups
	listed      bool
	pools       []*pool // in order of precedence, without those that are superseded
	comparisons []Choice
	changes     []Change
}

// New groups experiments. If `listed` is set, the user named them, so none is left out.
func New(setups Setups, experiments []*Experiment, listed bool) *Candidates {
	c := &Candidates{setups: setups, listed: listed}
	for _, repeats := range byDesign(experiments) {
		c.addPools(repeats)
	}
	slices.SortFunc(c.pools, func(a, b *pool) int { return b.weight.Compare(a.weight) })
	c.separateOverlaps()
	slices.SortStableFunc(c.changes, func(a, b Change) int { return newerFirst(a.After, b.After) })
	c.combine()
	return c
}

// Changes returns the contradictions between the experiments, the newest first.
func (c *Candidates) Changes() []Change { return c.changes }

// Current returns all runs that no newer experiment has superseded.
func (c *Candidates) Current() Choice { return choiceOf(c.pools...) }

// Choose returns the runs that answer a question: the first comparison that has everything that the
// question names, or else the first comparison together with the values that it lacks. A newer
// comparison that overturns its ranking takes its place.
func (c *Candidates) Choose(q Question) Choice {
	if c.listed {
		return c.Current()
	}
	wanted := c.wantedBy(q)
	answering := slices.DeleteFunc(slices.Clone(c.comparisons), func(choice Choice) bool { return !c.compares(choice, q.By) })
	for _, choice := range answering {
		lacks := func(w wish) bool { return !w.isMetBy(c.setups, choice) }
		if choice.Weight().valid == answering[0].Weight().valid && !slices.ContainsFunc(wanted, lacks) {
			if newer := c.overturning(choice, answering); newer != nil {
				return c.complete(newer, wanted)
			}
			return choice
		}
	}
	switch {
	case len(answering) > 0:
		return c.complete(answering[0], wanted)
	case len(q.By) > 0:
		return c.assemble(q.By, wanted)
	}
	return c.Current()
}

// Alternatives yields the comparisons by some keys, and then the pools in them.
func (c *Candidates) Alternatives(by []string) iter.Seq[Choice] {
	return func(yield func(Choice) bool) {
		all := slices.Clone(c.comparisons)
		for _, p := range c.pools {
			all = append(all, choiceOf(p))
		}
		for _, choice := range all {
			if (len(by) == 0 || c.compares(choice, by)) && !yield(choice) {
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

// Separate is an experiment that gets a finding of its own.
type Separate struct {
	*Experiment
	Largest bool // it has more setups than the experiments of any other pool
}

// Separately returns the experiments whose findings a conclusion from the chosen runs does not state:
// the most recent ones and the largest. The newest experiment of a pool stands for that pool.
func (c *Candidates) Separately(chosen Choice) (separate []Separate) {
	const mostRecent = 3
	if len(c.pools) == 1 {
		return nil
	}
	used := map[*pool]bool{}
	for _, m := range chosen {
		used[m.pool] = true
	}
	pools := slices.Clone(c.pools)
	slices.SortStableFunc(pools, func(a, b *pool) int { return cmp.Compare(len(b.setups), len(a.setups)) })
	largest, unique := pools[0], len(pools[0].setups) > len(pools[1].setups)
	slices.SortFunc(pools, func(a, b *pool) int { return newerFirst(a.experiments[0], b.experiments[0]) })
	for _, p := range pools {
		stated := used[p] && (len(used) == 1 || len(p.setups) == 1 || p.experiments[0].repeats() == 1)
		if !stated && (len(separate) < mostRecent || p == largest) {
			separate = append(separate, Separate{p.experiments[0], p == largest && unique})
		}
	}
	return separate
}
