package comparisontest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"
)

// WaitingStore is a store whose operations take `base` milliseconds, and wait for some syncs.
type WaitingStore struct{ Base, Syncs float64 }

// OverDisks generates five rounds of the stores s0, s1 and so on, with syncs of 0, 1 and 3 ms.
func OverDisks(random *rand.Rand, noise float64, nodes []int, stores ...WaitingStore) (records []Record) {
	draw := func() float64 { return math.Exp(noise * random.NormFloat64()) }
	for repeat := range 5 {
		for i, store := range stores {
			for _, n := range nodes {
				deployment := draw()
				for _, ms := range []float64{0, 1, 3} {
					latency := (store.Base*float64(n) + store.Syncs*ms) * deployment * draw()
					records = append(records, Record{
						Run: int64(len(records) + 1), Experiment: 1, Repeat: repeat, Paired: true,
						Store: fmt.Sprint("s", i), Nodes: n, Threads: 4, Connections: 1,
						Machine: "m", Fsync: (time.Duration(ms) * time.Millisecond).String(), Phase: "set", Op: "set", Ops: 10_000, Throughput: 4000 / latency,
					})
				}
			}
		}
	}
	return records
}
