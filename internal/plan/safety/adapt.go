package safety

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file lowers an experiment's defaults until the guards of existing clusters accept them. The guards
// still check every run, and reject whatever does not fit.

// extent holds the settings that decide how many runs share a storage budget.
type extent struct {
	Threads []int
	Repeat  int
}

// storageHeadroom is the preferred multiple of the least storage that the guard accepts. At that
// minimum, a phase ends after a few operations of each thread.
const storageHeadroom = 10

// extents returns ever smaller extents, beginning with the spec's own. The last resorts begin with the
// smallest preferred extent.
func extents(s experiment.Spec) (preferred, lastResorts []extent) {
	const usefulThreads = 16
	e := extent{s.Threads, s.Repeat}
	// capped lowers e, so each call continues from the result of the one before.
	capped := func(threads, repeat int) extent {
		if s.Origins.Threads == experiment.Default {
			e.Threads = []int{min(slices.Max(e.Threads), threads)}
		}
		if s.Origins.Repeat == experiment.Default {
			e.Repeat = min(e.Repeat, repeat)
		}
		return e
	}
	maxThreads := slices.Max(s.Threads)
	preferred = []extent{e}
	preferred = append(preferred, capped(maxThreads, s.Repeat), capped(maxThreads, stats.Enough), capped(usefulThreads, stats.Enough))
	lastResorts = []extent{e}
	for threads := usefulThreads; threads > 0; threads /= 2 {
		lastResorts = append(lastResorts, capped(threads, stats.FewestPaired))
	}
	return preferred, lastResorts
}

// AdaptToExisting fits the [experiment.Default] settings to the connection limit and the storage budget
// of existing clusters. `admitted` has an admission for each run of one repeat on these clusters.
func AdaptToExisting(s experiment.Spec, admitted []Admission) experiment.Spec {
	if !s.Adapts() || len(admitted) == 0 {
		return s
	}
	for _, a := range admitted {
		nodes := cmp.Or(a.Cluster.Voters(), a.Run.Nodes)
		s.NoteAdaptation(fmt.Sprintf("the running %s (%s) with its own settings", a.Run.Store, format.Count(nodes, "node")))
	}
	if s.Origins.Threads == experiment.Default { // one thread count stands for all
		admitted = moreslices.Filter(admitted, func(a Admission) bool { return a.Run.Threads == slices.Max(s.Threads) })
		fitConnections(&s, admitted)
	}
	fitStorage(&s, admitted)
	return s
}

// fitConnections halves the highest thread count until every cluster has enough connections for it.
func fitConnections(s *experiment.Spec, admitted []Admission) {
	limiting := ""
	for maxThreads := slices.Max(s.Threads); maxThreads > 0; maxThreads /= 2 {
		i := slices.IndexFunc(admitted, func(a Admission) bool {
			a.Run.Threads = maxThreads
			if maxThreads > 1 {
				a.Run.Threads += spareConnections
			}
			return a.checkConnections() != nil
		})
		if i >= 0 {
			limiting = admitted[i].Run.Store
			continue
		}
		if limiting != "" {
			fewer := moreslices.Filter(s.Threads, func(n int) bool { return n < maxThreads })
			s.Threads = slices.Concat(fewer, []int{maxThreads})
			s.NoteAdaptation(fmt.Sprintf("at most %s, to fit the connection limit of %s", format.Count(maxThreads, "thread"), limiting))
		}
		return
	}
}

// fitStorage lowers the thread counts and the repeats until the runs fit into every cluster.
func fitStorage(s *experiment.Spec, admitted []Admission) {
	threads := ""
	repeats := ""
	limiting := ""
	for _, cluster := range selection.Partition(admitted, Admission.ClusterKey) {
		chosen := largestExtent(*s, cluster)
		if !slices.Equal(chosen.Threads, s.Threads) {
			s.Threads = chosen.Threads
			threads = "only " + format.Count(chosen.Threads[0], "thread") + ", "
			limiting = cluster[0].Run.Store
		}
		if chosen.Repeat != s.Repeat {
			s.Repeat = chosen.Repeat
			repeats = "at most " + format.Count(chosen.Repeat, "repeat") + ", "
			limiting = cluster[0].Run.Store
		}
	}
	if limiting != "" {
		s.NoteAdaptation(threads + repeats + "to fit the storage budget of " + limiting)
	}
}

// largestExtent returns the first extent that fits into a cluster, or the spec's own if none does.
func largestExtent(s experiment.Spec, cluster []Admission) extent {
	preferred, lastResorts := extents(s)
	for _, e := range preferred {
		if fitsStorage(s, cluster, e, storageHeadroom) {
			return e
		}
	}
	for _, e := range lastResorts {
		if fitsStorage(s, cluster, e, 1) {
			return e
		}
	}
	return preferred[0]
}

// fitsStorage reports whether the guard accepts the writes of an extent, with a multiple of the least
// space for the phases that can be shortened.
func fitsStorage(s experiment.Spec, cluster []Admission, e extent, headroom float64) bool {
	var runs []Admission
	for _, a := range cluster {
		if s.Origins.Threads != experiment.Default {
			runs = append(runs, a)
			continue
		}
		for _, threads := range e.Threads {
			a.Run.Threads = threads
			runs = append(runs, a)
		}
	}
	allowed, err := Allowance(slices.Repeat(runs, e.Repeat))
	return err == nil && !slices.ContainsFunc(runs, func(a Admission) bool { return allowed < int64(headroom*a.writer().Volume().Min) })
}
