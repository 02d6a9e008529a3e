package comparisontest

import (
	"math/rand/v2"
	"time"
)

// PairedRounds returns four rounds of each setup, with random results.
func PairedRounds(seed uint64, setups []Record) (all []Record) {
	random := rand.New(rand.NewPCG(seed, 0))
	for _, r := range setups {
		rate := 1000 + 9000*random.Float64()
		r.Experiment = 1
		r.Paired = true
		r.Labels = map[string]string{"suite": "compare-stores@1"}
		r.Ops = 20_000
		for r.Repeat = range 4 {
			r.Run = int64(len(all) + 1)
			for i, op := range []string{"put", "get"} {
				r.Phase = []string{"writes", "reads"}[i]
				r.Op = op
				r.Throughput = rate * (1 + float64(i) + random.Float64()/20)
				r.P50 = time.Duration(1e12 / r.Throughput)
				r.P99 = 3 * r.P50
				all = append(all, r)
			}
		}
	}
	return all
}
