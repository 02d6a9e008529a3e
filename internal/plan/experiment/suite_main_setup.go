package experiment

import (
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file plans the runs around the main setup of a comparison: see Spec.OtherSetupsFor,
// Spec.OtherSizesFor and Spec.SharingStores.

// usualNodes is the size of most clusters in production.
const usualNodes = 3

// withFocus adds the runs with shared connections to the main setup of each paired workload, and
// shortens the other setups.
func (s Spec) withFocus(combinations []PlannedRun) []PlannedRun {
	var sharing []PlannedRun
	spared := map[string]bool{} // by combination
	for _, runs := range selection.Partition(pointersTo(combinations), (*PlannedRun).loadKey) {
		if !runs[0].Paired || isUnsliceable(*runs[0]) {
			continue
		}
		main := mainSize(runs)
		comparesSizes := s.comparesSizes(runs)
		for _, run := range runs {
			inMain := run.Nodes == main.Nodes && run.Threads == main.Threads
			if s.OtherSetupsFor > 0 {
				s.focus(run, main, comparesSizes)
			}
			if s.spares(run, main, runs) {
				spared[run.Combination()] = true
			}
			if inMain && slices.Contains(s.SharingStores, run.Store) && run.canShareConnections() {
				sharing = append(sharing, run.withSharedConnections())
			}
		}
	}
	if len(spared) > 0 {
		combinations = slices.DeleteFunc(combinations, func(r PlannedRun) bool { return spared[r.Combination()] })
	}
	return append(combinations, sharing...)
}

// comparesSizes reports whether some runs are to decide between replicated clusters of several sizes.
func (s Spec) comparesSizes(runs []*PlannedRun) bool {
	sizes := map[int]bool{}
	for _, run := range runs {
		if run.Nodes > 1 && run.Paired {
			sizes[run.Nodes] = true
		}
	}
	return s.OtherSizesFor > 0 && len(sizes) > 1
}

// spares reports whether a run can be omitted. It can if it would only show the effect of the thread count,
// which its store already shows on the main cluster size.
func (s Spec) spares(run *PlannedRun, main design.Size, runs []*PlannedRun) bool {
	chosen := s.Origins.Threads == Fixed
	if s.OtherSizesFor == 0 || chosen || run.Nodes == main.Nodes || run.Threads == main.Threads || run.Threads == 1 {
		return false
	}
	return slices.ContainsFunc(runs, func(r *PlannedRun) bool { return r.Store == run.Store && r.Nodes == main.Nodes })
}

func pointersTo(runs []PlannedRun) []*PlannedRun {
	pointers := make([]*PlannedRun, len(runs))
	for i := range runs {
		pointers[i] = &runs[i]
	}
	return pointers
}

// mainSize returns the size of the setup that the headline of some runs will describe.
func mainSize(runs []*PlannedRun) design.Size {
	var sizes []design.Size
	for _, own := range selection.Partition(runs, (*PlannedRun).ComparisonKey) {
		stores := selection.Partition(own, func(r *PlannedRun) string { return r.Store })
		sizes = append(sizes, design.Size{Nodes: own[0].Nodes, Threads: own[0].Threads, Stores: len(stores)})
	}
	return slices.MinFunc(sizes, design.MainFirst)
}

// focus shortens a run according to [Spec.OtherSetupsFor] and [Spec.OtherSizesFor].
func (s Spec) focus(run *PlannedRun, main design.Size, comparesSizes bool) {
	inMain := run.Nodes == main.Nodes && run.Threads == main.Threads
	// A row of one round borrows its noise from the comparisons of the stores in the other rows.
	canBorrow := s.Budget > 0 && len(s.Stores) > 1
	run.Once = run.BriefWarmUp && !inMain && !comparesSizes && canBorrow && s.Origins.Repeat != Fixed
	limit := s.OtherSetupsFor
	if s.OtherSizesFor > 0 && !inMain && run.Threads == main.Threads {
		limit = s.OtherSizesFor
	}
	run.Focused = true
	if s.Origins.Duration == Fixed {
		return
	}
	if run.NodeCPU != "" && limit > 0 {
		limit = max(limit, ShortestQuotaSlice)
	}
	run.ShortReads = inMain && run.NodeCPU == ""
	if !inMain {
		run.MeasureFor = limit
	}
	run.Load = run.shorten(run.Load)
}

// shorten applies [PlannedRun.MeasureFor] and [PlannedRun.ShortReads] to a copy of a load.
func (r PlannedRun) shorten(l *load.Load) *load.Load {
	if r.MeasureFor <= 0 && !r.ShortReads {
		return l
	}
	short := *l
	short.Phases = slices.Clone(l.Phases)
	afterWrites := false
	for i, phase := range l.Phases {
		writes := slices.ContainsFunc(phase.Mix, func(s load.Share) bool { return s.Op.Writes() })
		switch {
		case phase.Warmup:
		case r.MeasureFor > 0:
			short.Phases[i].For = min(phase.For, r.MeasureFor)
		case writes:
			afterWrites = true
		case afterWrites && len(phase.Mix) > 0:
			short.Phases[i].For = phase.For / 2
		}
	}
	return &short
}

// inRepeat reports whether a combination has a run in a repeat. One that runs once waits for the second
// repeat, so that the first gives the headline sooner.
func (r PlannedRun) inRepeat(repeat int) bool {
	if r.Once {
		return repeat == min(1, r.repeats-1)
	}
	return repeat < r.repeats
}

// canShareConnections reports whether one connection for each node would be another setup of the same load.
func (r PlannedRun) canShareConnections() bool {
	_, chosen := r.Options[driver.OptionConnections]
	return !chosen && r.Threads > r.Nodes && len(r.Endpoints) == 0
}

func (r PlannedRun) withSharedConnections() PlannedRun {
	options := map[string]string{driver.OptionConnections: strconv.Itoa(r.Nodes)}
	maps.Copy(options, r.Options)
	r.Options = options
	r.SharesConnections = true
	return r
}

// serverOptions returns the options that the run's cluster is deployed with.
func (r PlannedRun) serverOptions() map[string]string {
	if !r.SharesConnections {
		return r.Options
	}
	options := maps.Clone(r.Options)
	delete(options, driver.OptionConnections)
	return options
}
