package runner

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// usableHeap is the part of a heap that data may fill. In a fuller heap, a run would measure the
// garbage collector.
const usableHeap = 0.75

// heapBytes returns the heap that a run's keys take, or 0 if `heap` is nil. Nothing in it is compressed.
func heapBytes(run experiment.PlannedRun, heap *driver.Heap) float64 {
	if heap == nil {
		return 0
	}
	return sumOverKeys(run.Load, run.Threads, func(v load.Values) float64 { return v.MeanSize() + float64(heap.KeyOverhead) })
}

// checkHeap rejects a run whose keys do not fit in the heap that the driver gives its servers. It
// only warns if that depends on how many further writes the run executes. A bulk fill is exempt,
// because it measures how much the servers can hold. `heap` may be nil.
func checkHeap(run experiment.PlannedRun, heap *driver.Heap) (warning string, err error) {
	l := run.Load
	if heap == nil || l.Bulk() {
		return "", nil
	}
	var created, rewritten float64 // bytes of the recent writes
	for _, m := range l.Members(run.Threads) {
		own := l.Of(m.Group)
		recent := float64(heap.Recent) * m.Values.MeanSize()
		created = max(created, min(groupKeys(own, m.Threads)*m.Values.MeanSize(), recent))
		if slices.ContainsFunc(own.Phases, writesAfterFill) {
			rewritten = max(rewritten, recent)
		}
	}
	stored := heapBytes(run, heap)
	minNeeded := (stored + created*heap.RecentCopies) / usableHeap
	maxNeeded := (stored + rewritten*(heap.RecentCopies+1)) / usableHeap // an overwritten value is no longer among the stored ones
	limit := float64(heap.Bytes)
	needs := "at least " + byteSize(minNeeded)
	if maxNeeded > minNeeded {
		needs = "up to " + byteSize(maxNeeded)
	}
	text := fmt.Sprintf("workload %s needs %s of heap in %s for its keys, the copies of recent writes and garbage collection, but %s",
		run.Workload, needs, run.Store, heap.Advice)
	switch {
	case minNeeded > limit:
		return "", usererr.Usagef("%s", text)
	case maxNeeded > limit:
		return text, nil
	}
	return "", nil
}

// checkHeapLimit returns a warning if a server's heap leaves its runtime too little of the node's memory limit.
func checkHeapLimit(store string, setup driver.Setup, declared *driver.Heap) string {
	const maxForHeap = 0.8
	heap := storeoption.HeapBytes(&setup)
	if declared != nil {
		heap = declared.Bytes
	}
	limit := setup.MemoryLimit()
	if limit == 0 || float64(heap) <= maxForHeap*float64(limit) {
		return ""
	}
	text := fmt.Sprintf("the heap of %s (%s) and its runtime do not fit in the memory limit of %s, so a node may be killed",
		store, byteSize(float64(heap)), setup.NodeMemory)
	if setup.Option("heap") != "" {
		text += ": lower the heap, or set the option " + store + ".heap=auto, which follows the limit"
	}
	return text
}

func writesAfterFill(p load.Phase) bool {
	return !p.Fill && slices.ContainsFunc(p.Mix, func(s load.Share) bool { return s.Weight > 0 && s.Op.TakesValue() })
}
