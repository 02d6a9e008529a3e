package comparisontest

import "sync/atomic"

// NewRecord returns a record with a new run ID.
func NewRecord(store string, nodes, threads int, op string, throughput float64) Record {
	return Record{
		Run: NextRunID(), Store: store, Nodes: nodes, Threads: threads, Op: op, Throughput: throughput, Ops: 100,
		Durability: "fsync", Reads: "linearizable", Connections: 1,
		Params: map[string]string{"size": "100"}, Labels: map[string]string{"host": "x y"},
	}
}

var lastRunID atomic.Int64

// NextRunID returns a run ID that no earlier call has returned.
func NextRunID() int64 { return lastRunID.Add(1) }
