package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file implements Spec.BriefSingleNode.

// withBriefSingleNode keeps the single nodes only at the most threads, and at one for [Spec.OtherSizesFor],
// which also keeps the thread counts that the user chose. It shortens their warm-ups. It changes nothing in a
// workload for which some store has no larger cluster, because single nodes are then where that store is compared.
func (s Spec) withBriefSingleNode(combinations []PlannedRun) []PlannedRun {
	if !s.BriefSingleNode {
		return combinations
	}
	isSingle := func(r PlannedRun) bool { return r.Nodes == 1 }
	isReplicated := func(r PlannedRun) bool { return r.Nodes > 1 }
	maxThreads := map[string]int{} // by load, if its single nodes are brief
	for _, runs := range selection.Partition(combinations, PlannedRun.loadKey) {
		stores := selection.Partition(runs, func(r PlannedRun) string { return r.Store })
		if slices.ContainsFunc(stores, func(own []PlannedRun) bool { return !slices.ContainsFunc(own, isReplicated) }) {
			continue
		}
		for _, run := range slices.DeleteFunc(runs, isReplicated) {
			maxThreads[run.loadKey()] = max(maxThreads[run.loadKey()], run.Threads)
		}
	}
	chosen := s.Origins.Threads == Fixed
	var kept []PlannedRun
	for _, run := range combinations {
		maximum, brief := maxThreads[run.loadKey()]
		run.BriefWarmUp = brief && isSingle(run) && len(run.Endpoints) == 0
		if !run.BriefWarmUp || run.Threads == maximum || (run.Threads == 1 || chosen) && s.OtherSizesFor > 0 {
			kept = append(kept, run)
		}
	}
	return kept
}
