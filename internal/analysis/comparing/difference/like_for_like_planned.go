package difference

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file applies the rule of comparability to runs that are only planned.

// PlannedRun is one combination of a plan, with the guarantees that its plugin declares.
type PlannedRun struct {
	comparison.DeclaredSetup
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

// ForeseeComparability predicts [summary.Summary.LikeForLike] for the planned runs of one workload. A sweep
// of read modes or options differs on purpose, so it is enough that one of its values is fair.
func ForeseeComparability(planned []PlannedRun) Comparability {
	w := plannedWorkload(planned)
	c := Comparability{Reads: w.Runs[0].Used&comparison.UsesReads != 0}
	key := Contrast(w)
	swept := slices.ContainsFunc(w.Keys, configuresStore)
	if key == "" || w.SetsOfferedLoad(key) || swept && slices.Contains(VaryingKeysByKind(w)[BySetup], key) {
		return c
	}
	d := &Differences{Workload: w, By: []string{key}}
	d.Sides = namesBy(d.By, w).sides(w)
	d.Keys = varyingKeys(d.Sides, d.By)
	if swept {
		d.Keys = slices.DeleteFunc(d.Keys, func(key string) bool { return key != "store" && key != "nodes" })
	}
	found := &finding.Findings{}
	var names storename.Names // planned runs have no versions yet
	for side, s := range d.Sides {
		found.Sides = append(found.Sides, d.Subject(side, names))
		for _, r := range s.RunList {
			r.GroupIndex = side
		}
	}
	var cases [][]*comparison.Conditions
	for _, g := range selection.GroupBy(w.Runs, d.Keys...) {
		if !selection.Varies(g.Rows, key) {
			continue
		}
		sides, outsiders := fairestChoice(g.Rows, len(d.Sides))
		cases = append(cases, sides)
		c.Outsiders += outsiders
	}
	c.Obstacle = found.Obstacle(d.CompareConditions(cases))
	return c
}

// ForeseePremises predicts the warnings of unequal session timeouts and lock storage, which [ForeseeComparability]
// ignores, for the planned runs of one workload. It also counts the stores that differ from the largest group.
func ForeseePremises(planned []PlannedRun) (obstacles []string, outsiders int) {
	var timed, locked []comparison.PremisedResult
	for _, run := range planned {
		p := run.Premise()
		if p.Timeout != 0 {
			timed = append(timed, comparison.PremisedResult{Driver: p.Driver, Timeout: p.Timeout, Store: run.Store})
		}
		if p.Locks != "" {
			locked = append(locked, comparison.PremisedResult{Driver: p.Driver, Locks: p.Locks, Store: run.Store})
		}
	}
	outsiders = premiseOutsiders(timed) + premiseOutsiders(locked)
	for _, c := range comparison.WarnOfPremises(unlessShared(timed), unlessShared(locked)) {
		obstacles = append(obstacles, c.Message)
	}
	return obstacles, outsiders
}

// Premise returns the premise of all measured operations.
func (p PlannedRun) Premise() (own comparison.Premise) {
	r := comparison.ComparedRun{Run: &record.Run{Params: p.Params}, Setup: &p.Setup, Guarantees: &p.Guarantees}
	if r.OfSizing() {
		return comparison.Premise{}
	}
	own.Driver = storename.Driver(p.Store)
	for _, phase := range p.Load.Phases {
		for _, member := range p.Load.Members(p.Threads) {
			clients, present := phase.Of(member.Name)
			if phase.Warmup || !present {
				continue
			}
			expires := phase.HoldsLeases() && p.Definition.Answers().Has(metric.LostLeases)
			for _, share := range clients.Mix {
				expires = expires || share.Op.Expires()
				if share.Op.Locks() && own.Locks != driver.LocksInMemory {
					own.Locks = driver.LocksStored
					if phase.Native && !slices.Contains(p.Guarantees.Lacks, protocol.NativeLockCapability(share.Op)) {
						own.Locks = cmp.Or(p.Guarantees.NativeLocks, driver.LocksStored)
					}
				}
			}
			if expires {
				own.Timeout = r.SessionTimeout()
			}
		}
	}
	return own
}

// unlessShared returns the results, or nil if all stores have some premise in common.
func unlessShared(results []comparison.PremisedResult) []comparison.PremisedResult {
	if premiseOutsiders(results) == 0 {
		return nil
	}
	return results
}

// premiseOutsiders counts the stores that lack the most common premise. A sweep differs on purpose, so one of its values is enough.
func premiseOutsiders(results []comparison.PremisedResult) int {
	all := map[string]bool{}
	holders := map[comparison.Premise]map[string]bool{}
	maxHolders := 0
	for _, r := range results {
		settings := comparison.Premise{Timeout: r.Timeout, Locks: r.Locks}
		if holders[settings] == nil {
			holders[settings] = map[string]bool{}
		}
		holders[settings][r.Driver] = true
		all[r.Driver] = true
		maxHolders = max(maxHolders, len(holders[settings]))
	}
	return len(all) - maxHolders
}

// configuresStore reports whether a key is a setting with which users choose a store's guarantees.
func configuresStore(key string) bool {
	return key == ReadModeKey || strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
}

// plannedWorkload returns a workload that has runs and series keys, but no results.
func plannedWorkload(planned []PlannedRun) *comparison.Workload {
	w := &comparison.Workload{Definition: planned[0].Definition, Answers: planned[0].Definition.Answers()}
	var used comparison.Usage
	for i := range planned {
		p := &planned[i]
		r := &comparison.ComparedRun{
			Run:        &record.Run{Store: p.Store, Nodes: p.Setup.Nodes, Threads: p.Threads, Params: p.Params},
			Setup:      &p.Setup,
			Guarantees: new(p.Guarantees.Of(p.Setup)),
			HasGroups:  len(p.Load.Groups) > 0,
		}
		if p.SetupName != "" {
			r.Labels = map[string]string{selection.SetupLabel: p.SetupName}
		}
		w.Runs = append(w.Runs, r)
		used |= comparison.UsageOfLoad(p.Load)
	}
	comparison.NarrowGuarantees(w.Runs, used)
	w.Keys = comparison.SeriesKeysOf(w.Runs)
	return w
}

// fairestChoice picks one run for each side of a case, so that as many sides as possible are like for
// like. It returns their conditions, and the number of the other sides. A run's GroupIndex must be its side.
func fairestChoice(runs []*comparison.ComparedRun, sides int) (best []*comparison.Conditions, outsiders int) {
	own := make([]comparison.Conditions, len(runs))
	for i, r := range runs {
		own[i].Add(r)
	}
	for _, reference := range own {
		chosen := make([]*comparison.Conditions, sides)
		unlike := map[int]bool{} // by side
		for i, r := range runs {
			switch {
			case comparison.Incomparable(reference.Differ(own[i])) == "":
				chosen[r.GroupIndex] = &own[i]
				delete(unlike, r.GroupIndex)
			case chosen[r.GroupIndex] == nil:
				chosen[r.GroupIndex] = &own[i]
				unlike[r.GroupIndex] = true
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

// ReadModeKey is the key whose value is the requested read consistency.
const ReadModeKey = "reads"

// Subject returns a side's name as the subject of a sentence. A setting such as "3 nodes"
// cannot be a subject, so the store's name precedes it.
func (d *Differences) Subject(side int, names storename.Names) string {
	key, s := d.By, d.Sides[side]
	if slices.Equal(key, []string{"workload"}) {
		return d.Name(side)
	}
	if s.release != "" {
		return s.release
	}
	if s.label == "" || len(key) != 1 || key[0] == "store" || selection.Varies(s.RunList, "store") {
		return names.Side(d.Name(side), "")
	}
	given := names.Given(key[0], s.Name)
	if given != "" || key[0] == SetupKey {
		return cmp.Or(given, s.Name)
	}
	return names.Name(s.RunList[0].Store) + " with " + s.label
}
