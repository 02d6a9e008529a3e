package experiment

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file holds the defaults of a comparison, which are the same for flags, experiment files and suites.

// Origin says where the value of a setting comes from, and so what the planner may do with it.
type Origin int

// The origins of a setting.
const (
	// Stated is a value of an experiment file or a program. Only the spec's own fields, such as
	// [Spec.OtherSetupsFor], narrow it.
	Stated Origin = iota
	// Default is a value that the user did not choose. It may change to suit the workload and the stores.
	Default
	// Fixed is a value that applies to every run as it is, such as that of a flag.
	Fixed
)

// Origins holds the origin of each setting that [Spec.Adapt] could change.
type Origins struct {
	Pairing  Origin
	Nodes    Origin
	Threads  Origin
	Duration Origin
	Repeat   Origin
	Budget   Origin
}

// Fix keeps the planner from changing the settings whose flags were given.
func (o *Origins) Fix(given func(flag string) bool) {
	byFlag := map[string]*Origin{
		"paired": &o.Pairing, "nodes": &o.Nodes, "threads": &o.Threads, "duration": &o.Duration, "repeat": &o.Repeat, "budget": &o.Budget,
	}
	for flag, origin := range byFlag {
		if given(flag) {
			*origin = Fixed
		}
	}
}

// MarkAsDefaults declares that the user chose none of the spec's settings, as in a suite. Only those of an
// experiment that repeats until its headline is decided can then change.
func (s *Spec) MarkAsDefaults() {
	if !s.Adapts() {
		return
	}
	s.Origins = Origins{Pairing: Default, Nodes: Default, Threads: Default, Duration: Default, Repeat: Default, Budget: Default}
	for i := range s.Setups {
		s.Setups[i].DefaultNodes = true
	}
}

// Adapts reports whether the experiment repeats until its headline is decided, and fits its defaults to that.
func (s Spec) Adapts() bool {
	return s.Kind() == design.HeadlineKind && len(s.Workloads) == 1 && (len(s.Setups) == 1 || !s.usesExistingClusters())
}

func (s Spec) usesExistingClusters() bool {
	return slices.ContainsFunc(s.Setups, func(setup Setup) bool { return len(setup.Endpoints) > 0 })
}

// LacksRivals reports whether the spec is valid, but compares neither stores nor versions or options of one store.
func (s Spec) LacksRivals() bool {
	combinations := s.validCombinations()
	return len(combinations) > 0 && !hasRivals(combinations)
}

// validCombinations returns nothing for an invalid spec, whose error [NewPlan] reports.
func (s Spec) validCombinations() []PlannedRun {
	if s.check() != nil {
		return nil
	}
	combinations, err := s.combinations()
	if err != nil {
		return nil
	}
	return s.included(combinations)
}

// hasRivals reports whether different servers run with the same workload, parameters, threads and nodes.
func hasRivals(combinations []PlannedRun) bool {
	side := func(r PlannedRun) string { return fmt.Sprintf("%q %q %q %q", r.Store, r.Options, r.Env, r.Endpoints) }
	hasSides := func(alike []PlannedRun) bool { return len(selection.Partition(alike, side)) > 1 }
	return slices.ContainsFunc(selection.Partition(combinations, PlannedRun.ComparisonKey), hasSides)
}

// isPlainComparison reports whether the spec compares deployed stores, and leaves open how often.
func (s Spec) isPlainComparison() bool {
	switch {
	case s.Kind() != design.PlainKind, len(s.Workloads) != 1:
		return false
	case s.of(s.Workloads[0]).Repeat != 0, len(s.Require) > 0, len(s.Profile) > 0, s.ReuseClusters, s.usesExistingClusters():
		return false
	}
	combinations := s.validCombinations()
	return hasRivals(combinations) && !slices.ContainsFunc(combinations, PlannedRun.hasOwnGoal)
}

// hasOwnGoal reports whether the run's workload has targets, or searches for a rate.
func (r PlannedRun) hasOwnGoal() bool {
	targets, _ := r.Definition.Require(r.Params) // these parameters are already bound
	return len(targets) > 0 || slices.ContainsFunc(r.Load.Phases, func(phase load.Phase) bool { return phase.Until != nil })
}

// withComparisonDefaults gives a plain comparison a budget, and fills in the settings that an experiment
// with a budget leaves unset.
func (s Spec) withComparisonDefaults() Spec {
	if s.isPlainComparison() {
		s.Budget = design.DefaultBudget
		s.Origins.Budget = Default
	}
	if !s.Adapts() {
		return s
	}
	s.SoftBudget = s.Origins.Budget == Default
	s.StopAtVerdict = s.Precision == 0
	if s.Repeat == 0 {
		s.Repeat = design.HeadlineRepeats
		s.Origins.Repeat = Default
	}
	if s.usesExistingClusters() {
		return s
	}
	w := s.Workloads[0]
	if s.Origins.Pairing == Stated && !s.Paired && w.Paired == nil && pairsByDefault(w) {
		s.Paired = true
		s.Origins.Pairing = Default
	}
	s.markDefaultSizes()
	return s
}

// markDefaultSizes marks the cluster sizes as defaults unless the user chose them, so that [Spec.KeepMainSizes] may reduce them.
func (s *Spec) markDefaultSizes() {
	if s.Origins.Nodes == Stated && len(s.Workloads[0].Nodes) == 0 && !slices.ContainsFunc(s.Setups, s.choosesNodes) {
		s.Origins.Nodes = Default
	}
}

// pairsByDefault reports whether time slices leave a workload's answer as it is. [Spec.Unpair] handles the
// workloads that cannot be sliced at all.
func pairsByDefault(w Workload) bool {
	return !w.Definition.Answers().Has(metric.SlowestSecond) // a paired run has no whole seconds
}
