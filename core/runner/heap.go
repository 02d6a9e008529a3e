package runner

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/internal/usage"
)

// checkHeap rejects a run whose keys do not fit in the heap that the driver gives its servers. It
// only warns if that depends on how many further writes the run executes. A bulk fill is exempt,
// because it measures how much the servers can hold. `heap` may be nil.
func checkHeap(run experiment.Run, heap *driver.Heap) (warning string, err error) {
	l := run.Load()
	if heap == nil || l.Bulk() {
		return "", nil
	}
	var created, rewritten float64 // bytes of the recent writes
	for _, m := range l.Members(run.Threads) {
		own := l.Of(m.Group)
		recent := float64(heap.Recent) * m.Values.MeanSize()
		created = max(created, min(groupBytes(own, m.Threads), recent))
		if slices.ContainsFunc(own.Phases, writesAfterFill) {
			rewritten = max(rewritten, recent)
		}
	}
	stored := storedBytes(l, run.Threads)
	least := stored + created*heap.RecentCopies
	most := stored + rewritten*(heap.RecentCopies+1) // an overwritten value is no longer among the stored ones
	limit := float64(heap.Bytes)
	needs := "at least " + byteSize(least)
	if most > least {
		needs = "up to " + byteSize(most)
	}
	text := fmt.Sprintf("workload %s needs %s of heap in %s for its values and the copies of recent writes, but %s", run.Workload, needs, run.Store, heap.Advice)
	switch {
	case least > limit:
		return "", usage.Errorf("%s", text)
	case most > limit:
		return text, nil
	}
	return "", nil
}

func writesAfterFill(p load.Phase) bool {
	return !p.Fill && slices.ContainsFunc(p.Mix, func(s load.Share) bool { return s.Weight > 0 && s.Op.TakesValue() })
}
