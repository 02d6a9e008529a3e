package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file implements Spec.BriefSingleNode.

// withBriefSingleNode shortens the warm-ups of single nodes, and keeps only their runs with the most threads.
// With [Spec.OtherSizesFor], it also keeps the runs with one thread or with a thread count that the user chose.
// It skips a workload in which some store has no larger cluster, because that store is compared on single nodes.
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
		highest, brief := maxThreads[run.loadKey()]
		run.BriefWarmUp = brief && isSingle(run) && len(run.Endpoints) == 0
		keptForOtherSizes := s.OtherSizesFor > 0 && (run.Threads == 1 || chosen)
		if !run.BriefWarmUp || run.Threads == highest || keptForOtherSizes {
			kept = append(kept, run)
		}
	}
	return kept
}
