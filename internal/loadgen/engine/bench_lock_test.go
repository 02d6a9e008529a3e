package engine_test

import (
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

// BenchmarkLock is BenchmarkEngine for a lock and its unlock, with the check of mutual exclusion. The store's
// lock is an uncontended mutex.
func BenchmarkLock(b *testing.B) {
	l := reads(1)
	l.Phases = []load.Phase{{Name: "lock", Mix: []load.Share{{Op: sample.OpLock, Weight: 1}}, Ops: int64(b.N), Native: true}}
	b.ReportAllocs()
	seconds, _ := execute(b, &latch{Driver: memory.Driver()}, l, 1, nil)
	b.ReportMetric(seconds*1e9/float64(b.N), "ns/op-of-thread")
}
