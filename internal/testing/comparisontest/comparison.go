package comparisontest

type Made = Record

// Of returns a record with a new run ID.
func Of(store string, nodes, threads int, op string, throughput float64) Made {
	LastRun++
	return Made{
		Run: LastRun, Store: store, Nodes: nodes, Threads: threads, Op: op, Throughput: throughput, Ops: 100,
		Durability: "fsync", Reads: "linearizable", Connections: 1,
		Params: map[string]string{"size": "100"}, Labels: map[string]string{"host": "x y"},
	}
}

var LastRun int64
