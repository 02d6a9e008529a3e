package comparison

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/execution/provenance"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file applies the rule of comparability to runs that are only planned.

// PlannedRun is one combination of a plan, with the guarantees that its plugin declares.
type PlannedRun struct {
	DeclaredSetup
	Store      string
	SetupName  string // optional
	Threads    int
	Params     map[string]string
	Definition *workload.Definition
	Load       *load.Load
}

// Comparability says in advance whether the result of a workload will be like for like.
type Comparability struct {
	// Outsiders counts, in all cases, the sides that cannot be ranked with the largest group.
	Outsiders int
	// Obstacle is the reason that the result will give. It is empty if there are no outsiders.
	Obstacle string
	// Reads means that the workload depends on the read mode.
	Reads bool
}

// ForeseeComparability predicts [Summary.LikeForLike] for the planned runs of one workload. A sweep
// of read modes or options differs on purpose, so it is enough that one of its values is fair.
func ForeseeComparability(planned []PlannedRun) Comparability {
	l := plannedWorkload(planned)
	c := Comparability{Reads: l.Runs[0].used&usesReads != 0}
	key := l.Contrast()
	swept := slices.ContainsFunc(l.Keys, configuresStore)
	if key == "" || l.setsOfferedLoad(key) || swept && slices.Contains(l.varying()[bySetup], key) {
		return c
	}
	d := &Differences{Workload: l, By: []string{key}}
	d.Sides = namesBy(d.By, l).sides(l)
	d.Keys = varyingKeys(d.Sides, d.By)
	if swept {
		d.Keys = slices.DeleteFunc(d.Keys, func(key string) bool { return key != "store" && key != "nodes" })
	}
	found := &finding.Summary{}
	var names storename.Names // planned runs have no versions yet
	for side, s := range d.Sides {
		found.Sides = append(found.Sides, d.subject(side, names))
		for _, r := range s.runs {
			r.group = side
		}
	}
	var cases [][]*conditions
	for _, g := range selection.GroupBy(l.Runs, d.Keys...) {
		if !selection.Varies(g.Rows, key) {
			continue
		}
		sides, outsiders := fairestChoice(g.Rows, len(d.Sides))
		cases = append(cases, sides)
		c.Outsiders += outsiders
	}
	c.Obstacle = found.Obstacle(d.compareConditions(cases))
	return c
}

// ForeseePremises predicts the warnings of unequal session timeouts and lock storage, which [ForeseeComparability]
// ignores, for the planned runs of one workload. It also returns the options, by STORE.KEY, that make the timeouts equal.
func ForeseePremises(planned []PlannedRun) (obstacles []string, options map[string]string) {
	var timed, locked []premised
	for i, r := range plannedWorkload(planned).Runs {
		p := planned[i].premise(r)
		if p.timeout != 0 {
			timed = append(timed, premised{premise: premise{driver: p.driver, timeout: p.timeout}, store: r.Store})
		}
		if p.locks != "" {
			locked = append(locked, premised{premise: premise{driver: p.driver, locks: p.locks}, store: r.Store})
		}
	}
	timed = unlessShared(timed)
	for _, c := range warnOfPremises(timed, unlessShared(locked)) {
		obstacles = append(obstacles, c.Message)
	}
	return obstacles, equalTimeouts(timed)
}

// premise returns the premise of all measured operations. `r` is the run that [plannedWorkload] has made of p.
func (p PlannedRun) premise(r *Run) (own premise) {
	if r.OfSizing() {
		return premise{}
	}
	own.driver = storename.Driver(r.Store)
	for _, phase := range p.Load.Phases {
		for _, member := range p.Load.Members(p.Threads) {
			clients, present := phase.Of(member.Name)
			if phase.Warmup || !present {
				continue
			}
			expires := phase.HoldsLeases() && p.Definition.Answers().Has(metric.LostLeases)
			for _, share := range clients.Mix {
				expires = expires || share.Op.Expires()
				if share.Op.Locks() && own.locks != driver.LocksInMemory {
					own.locks = driver.LocksStored
					if phase.Native {
						own.locks = cmp.Or(provenance.NativeLocks(r.Run, r.Guarantees), driver.LocksStored)
					}
				}
			}
			if expires {
				own.timeout = p.Setup.Duration(driver.OptionSessionTimeout)
			}
		}
	}
	return own
}

// unlessShared returns the results, or nil if all stores have some premise in common. A sweep differs on purpose.
func unlessShared(results []premised) []premised {
	for _, reference := range results {
		lacking := map[string]bool{}
		for _, r := range results {
			lacking[r.driver] = true
		}
		for _, r := range results {
			if r.timeout == reference.timeout && r.locks == reference.locks {
				delete(lacking, r.driver)
			}
		}
		if len(lacking) == 0 {
			return nil
		}
	}
	return results
}

// configuresStore reports whether a key is a setting with which users choose a store's guarantees.
func configuresStore(key string) bool {
	return key == readMode || strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
}

// plannedWorkload returns a workload that has runs and series keys, but no results.
func plannedWorkload(planned []PlannedRun) *Workload {
	l := &Workload{definition: planned[0].Definition, Answers: planned[0].Definition.Answers()}
	var used usage
	for i := range planned {
		p := &planned[i]
		r := &Run{
			Run:        &record.Run{Store: p.Store, Nodes: p.Setup.Nodes, Threads: p.Threads, Params: p.Params},
			Setup:      &p.Setup,
			Guarantees: new(p.Guarantees.Of(p.Setup)),
			grouped:    len(p.Load.Groups) > 0,
		}
		if p.SetupName != "" {
			r.Labels = map[string]string{selection.SetupLabel: p.SetupName}
		}
		l.Runs = append(l.Runs, r)
		used |= usageOfLoad(p.Load)
	}
	narrowGuarantees(l.Runs, used)
	l.Keys = seriesKeysOf(l.Runs)
	return l
}

// fairestChoice picks one run for each side of a case, so that as many sides as possible are like for
// like. It returns their conditions, and the number of the other sides. Run.group is a run's side.
func fairestChoice(runs []*Run, sides int) (best []*conditions, outsiders int) {
	own := make([]conditions, len(runs))
	for i, r := range runs {
		own[i].add(r)
	}
	for _, reference := range own {
		chosen := make([]*conditions, sides)
		unlike := map[int]bool{} // by side
		for i, r := range runs {
			switch {
			case incomparable(reference.differ(own[i])) == "":
				chosen[r.group] = &own[i]
				delete(unlike, r.group)
			case chosen[r.group] == nil:
				chosen[r.group] = &own[i]
				unlike[r.group] = true
			}
		}
		if best == nil || len(unlike) < outsiders {
			best = chosen
			outsiders = len(unlike)
		}
		if outsiders == 0 {
			break
		}
	}
	return best, outsiders
}

// adviseFairSettings makes the next command the one that the experiment's plan found to be fair, with equal
// session timeouts. It advises nothing if that would leave the sides unlike.
func (s *Summary) adviseFairSettings(l *Workload, experiments []record.Experiment) {
	i := slices.IndexFunc(experiments, func(e record.Experiment) bool { return e.ID == l.Runs[0].Experiment })
	if i < 0 || s.Differences == nil {
		return
	}
	warns := func(kind *warning.Kind) bool {
		return slices.ContainsFunc(s.Differences.Caveats, func(c Caveat) bool { return c.Code == kind.Code })
	}
	found := s.Findings
	if warns(warning.UnequalLockStorage) && len(found.Conditions.Premises) > 0 {
		return
	}
	var reads string
	options := map[string]string{}
	if s.unlike && !found.Conditions.OnlyPremises() {
		plan, err := experimentplan.Decode(experiments[i].Plan)
		if err != nil || plan.FairSettings == nil {
			return
		}
		reads = string(plan.FairSettings.Reads)
		maps.Copy(options, plan.FairSettings.Options)
	}
	if warns(warning.UnequalSessionTimeouts) {
		maps.Copy(options, equalTimeouts(l.unlikeResults(unequalTimeouts)))
	}
	if reads == "" && len(options) == 0 {
		return
	}
	s.Command = nextcommand.WithSettings(nextcommand.WithShippedSuite(experiments[i].Command), reads, options)
	found.MakesFair = s.Command != ""
}

// ranksNoStores reports whether the sides are stores of which no two are like for like in any case.
// More repeats cannot change that.
func (s *Summary) ranksNoStores() bool {
	ranks := func(c finding.Case) bool { return !c.Incomparable }
	return s.unlike && slices.Equal(s.Differences.By, []string{"store"}) && !slices.ContainsFunc(plainCases(s.Ranking), ranks)
}
