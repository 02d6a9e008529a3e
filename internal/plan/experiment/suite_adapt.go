package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Adaptable names the settings that are a suite's defaults and not the user's choice, so that they may
// change to suit the workload and the stores. The suite must have one workload and one setup.
type Adaptable struct {
	Pairing  bool
	Nodes    bool
	Threads  bool
	Duration bool
	Repeat   bool
	Budget   bool
}

// Adapt returns the spec with those changes to its [Adaptable] settings that need no plugin. Adapting
// the result again changes nothing. [NewPlan] reports the problems that remain.
func (s Spec) Adapt() Spec {
	if s.Adaptable == nil || len(s.Workloads) != 1 || len(s.Setups) != 1 {
		return s
	}
	s.adaptDuration()
	loads, err := s.Workloads[0].bind()
	if err != nil {
		return s
	}
	s.adaptToClients(loads)
	existing := len(s.Setups[0].Endpoints) > 0
	if NeedsCoordinator(s.Hosts) || slices.ContainsFunc(loads, isUnsliceable) || existing && !s.usesOnlyExistingClusters() {
		s.keepMostThreads()
	}
	_, err = NewPlan(s)
	s, _ = s.Unpair(err)
	if !s.Paired && !existing {
		s.keepMostThreads()
	}
	return s
}

// Unpair turns pairing off if it is adaptable, and if err says that the runs cannot be paired.
func (s Spec) Unpair(err error) (_ Spec, changed bool) {
	obstacle, found := errors.AsType[*unpairable](err)
	if !found || !s.Paired || s.Adaptable == nil || !s.Adaptable.Pairing {
		return s, false
	}
	s.Paired = false
	s.NoteAdaptation("unpaired, because " + obstacle.cause)
	return s, true
}

func isUnsliceable(run Run) bool { return run.whyUnsliceable() != "" }

// adaptDuration restores the duration of a workload that cannot be paired, if the suite's is shorter.
// Such a workload needs the time for its faults, or to get enough samples at its rate.
func (s *Spec) adaptDuration() {
	const param = "duration"
	w := s.Workloads[0]
	if !s.Adaptable.Duration || len(w.Params[param]) != 1 {
		return
	}
	ofSuite, err := time.ParseDuration(w.Params[param][0])
	if err != nil {
		return
	}
	w.Params = maps.Clone(w.Params)
	delete(w.Params, param)
	loads, err := w.bind()
	if err != nil || !slices.ContainsFunc(loads, isUnsliceable) {
		return
	}
	own, err := time.ParseDuration(loads[0].Params[param])
	if err == nil && own > ofSuite {
		s.Workloads = []Workload{w}
		s.NoteAdaptation("the workload's own duration of " + format.ExactDuration(own))
	}
}

// adaptToClients drops the thread counts and the cluster size that the workload's clients cannot use.
func (s *Spec) adaptToClients(loads []Run) {
	followers := slices.Contains(s.Setups[0].Clients, string(load.AimFollowers))
	grouped := true
	for _, run := range loads {
		grouped = grouped && len(run.Load.Groups) > 0
		followers = followers || slices.ContainsFunc(run.Load.Groups, func(g load.Group) bool { return g.Aimed() && g.Target == load.AimFollowers })
	}
	if grouped && s.Adaptable.Threads {
		fixed := *s.Adaptable
		fixed.Threads = false
		s.Adaptable = &fixed
		s.Threads = Defaults().Threads // see checkGroups
		s.NoteAdaptation("the thread counts of the workload's client groups")
	}
	replicated := slices.DeleteFunc(slices.Clone(s.Setups[0].Nodes), func(n int) bool { return n == 1 })
	if followers && s.SetNodes(replicated) {
		s.NoteAdaptation("no single node, because it has no followers")
	}
}

// SetNodes replaces the cluster sizes if they are adaptable, and reports whether that changed them.
func (s *Spec) SetNodes(sizes []int) bool {
	if !s.Adaptable.Nodes || len(sizes) == 0 || slices.Equal(sizes, s.Setups[0].Nodes) {
		return false
	}
	s.Setups = slices.Clone(s.Setups)
	s.Setups[0].Nodes = sizes
	return true
}

const fewerSetups = "only the main setups, because each needs a warm-up of its own"

// keepMostThreads keeps the thread count of the headline. A single store keeps two, so that there
// is something to compare.
func (s *Spec) keepMostThreads() {
	kept := 1
	if len(s.Stores) == 1 {
		kept = 2
	}
	if s.Adaptable.Threads && len(s.Threads) > kept {
		s.Threads = slices.Sorted(slices.Values(s.Threads))[len(s.Threads)-kept:]
		s.NoteAdaptation(fewerSetups)
	}
}

// KeepMainSizes reduces the adaptable cluster sizes of an unpaired spec to those that are nearest to
// three nodes for some store. The spec's plan must hold only sizes that the stores support.
func (s Spec) KeepMainSizes(plan *Plan) (_ Spec, changed bool) {
	if s.Adaptable == nil || s.Paired || len(s.Setups[0].Endpoints) > 0 {
		return s, false
	}
	distance := func(r Run) int { return max(r.Nodes-usualNodes, usualNodes-r.Nodes) }
	var sizes []int
	for _, runs := range GroupBy(plan.Runs, func(r Run) string { return r.Store }) {
		nearest := slices.MinFunc(runs, func(a, b Run) int { return cmp.Or(distance(a)-distance(b), b.Nodes-a.Nodes) })
		sizes = append(sizes, nearest.Nodes)
	}
	slices.Sort(sizes)
	changed = s.SetNodes(slices.Compact(sizes))
	if changed {
		s.NoteAdaptation(fewerSetups)
	}
	return s, changed
}

// FitBudget raises the budget of an adapted suite, or of one that compares several replicated sizes, if it
// would end before the first verdict. One more repeat allows for the error of the estimate.
func (p *Plan) FitBudget() {
	if p.Budget == 0 || p.Suite == nil || len(p.Suite.Adapted) == 0 && !p.comparesSizes {
		return
	}
	const step = 5 * time.Minute
	fewest := stats.FewestPaired
	if p.comparesSizes {
		fewest = design.FirstStop(p.Paired, p.Precision)
	}
	needed := p.Estimate(slices.DeleteFunc(slices.Clone(p.Runs), func(r Run) bool { return r.Repeat > fewest }))
	if needed > p.Budget {
		p.Budget = needed.Truncate(step) + step
		p.NoteAdaptation(fmt.Sprintf("a budget of %s, because a verdict needs %d repeats", format.ExactDuration(p.Budget), fewest))
	}
}

// allowsOtherSizes reports whether existing clusters may differ from the sizes in the setup, which
// then apply only to the deployed stores.
func (s Spec) allowsOtherSizes() bool {
	return s.Adaptable != nil && (s.Adaptable.Nodes || !s.usesOnlyExistingClusters())
}
