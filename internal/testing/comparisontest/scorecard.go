package comparisontest

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// ScoredRuns collects the runs of several workloads and stores.
type ScoredRuns []Record

// Add adds six repeats whose throughput varies by about 1 %.
func (s *ScoredRuns) Add(workload, store string, throughput float64, change ...func(*Record)) {
	for repeat := range 6 {
		r := Record{Run: int64(len(*s) + 1), Repeat: repeat, Workload: workload, Store: store, Nodes: 3, Threads: 10, Connections: 1,
			Phase: "load", Op: "set", Ops: 1000, P99: time.Millisecond, Verified: record.Held,
			Throughput: throughput * (1 + float64((repeat+int(store[0]))%6-3)/400)}
		for _, f := range change {
			f(&r)
		}
		*s = append(*s, r)
	}
}

// WithFirstWorkload returns runs of another workload.
func WithFirstWorkload(stores ...string) (runs ScoredRuns) {
	for _, store := range stores {
		runs.Add("first", store, 50)
	}
	return runs
}
