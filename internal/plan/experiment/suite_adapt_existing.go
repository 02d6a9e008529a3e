package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// This file lowers a suite's defaults until the guards of existing clusters accept them. The guards
// still check every run, and reject whatever does not fit.

// allowsOtherSizes reports whether existing clusters may differ from the sizes in the setup, which
// then apply only to the deployed stores.
func (s Spec) allowsOtherSizes() bool {
	return s.Adaptable != nil && (s.Adaptable.Nodes || !s.usesOnlyExistingClusters())
}

// Extent holds the settings that decide how many runs share a storage budget.
type Extent struct {
	Threads []int
	Repeat  int
}

// StorageHeadroom is the preferred multiple of the least storage that the guard accepts. At that
// minimum, a phase ends after a few operations of each thread.
const StorageHeadroom = 10

// Extents returns ever smaller extents, beginning with the spec's own. The last resorts begin with the
// smallest preferred extent.
func (s Spec) Extents() (preferred, lastResorts []Extent) {
	const usefulThreads = 16
	e := Extent{s.Threads, s.Repeat}
	capped := func(threads, repeat int) Extent {
		if s.Adaptable.Threads {
			e.Threads = []int{min(slices.Max(e.Threads), threads)}
		}
		if s.Adaptable.Repeat {
			e.Repeat = min(e.Repeat, repeat)
		}
		return e
	}
	most := slices.Max(s.Threads)
	preferred = []Extent{e}
	preferred = append(preferred, capped(most, s.Repeat), capped(most, stats.Enough), capped(usefulThreads, stats.Enough))
	lastResorts = []Extent{e}
	for threads := usefulThreads; threads > 0; threads /= 2 {
		lastResorts = append(lastResorts, capped(threads, stats.FewestPaired))
	}
	return preferred, lastResorts
}
