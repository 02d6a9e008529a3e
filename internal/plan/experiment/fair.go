package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// This file says which settings may be chosen for the user. Package runner chooses them, because that needs the plugins.

// SetFair applies an explicit `fair` or --fair.
func (s *Spec) SetFair(on bool) {
	s.Fair = on
	s.FairAlways = on
}

// ChoosesSettings reports whether the spec gets fair settings. A single store keeps its usual defaults, unless the
// user has asked for fair ones. Several clusters of one store count as one store.
func (s Spec) ChoosesSettings() bool {
	isOther := func(store string) bool { return storename.Driver(store) != storename.Driver(s.Stores[0]) }
	return s.Fair && (s.FairAlways || slices.ContainsFunc(s.Stores, isOther))
}

// ChoosesReads reports whether fair settings include the read mode of a workload, which is given as name@version.
// A weaker mode could pass a check that the usual one fails. So a check of linearizability keeps the mode, and so
// does a target, unless the user has asked for fair settings.
func (s Spec) ChoosesReads(workload string) bool {
	hasTargets := len(s.Require) > 0 || slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Definition.HasTargets() })
	if s.Verify == load.VerifyLinearizable || hasTargets && !s.FairAlways {
		return false
	}
	inSetup := slices.ContainsFunc(s.Setups, func(setup Setup) bool { return len(setup.Reads) > 0 })
	inWorkload := slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Definition.Ref() == workload && len(w.Reads) > 0 })
	return !inSetup && !inWorkload
}
