package hardware

import "math"

// Usage is the CPU usage behind a store's throughput. A value is NaN if it is unknown.
type Usage struct {
	Throughput float64
	Generator  float64 // the fraction of the load generator's cores that it used
	// Limiting is the fraction of those cores that all processes used. It is NaN unless CPU time on
	// those cores limited the throughput.
	Limiting float64
}

// GeneratorExplains reports whether the load generator's CPU time explains most of a store's lead: more
// than half of the lead would vanish if the slower store's client were as cheap as the faster one's. The
// factor is the ratio of their CPU times for an operation.
func GeneratorExplains(faster, slower Usage) (factor float64, explains bool) {
	cheap := faster.Generator / faster.Throughput
	costly := slower.Generator / slower.Throughput
	total := slower.Limiting / slower.Throughput
	gain := total / (total - costly + cheap) // the slower store's speedup with the cheap client
	lead := faster.Throughput / slower.Throughput
	return costly / cheap, cheap > 0 && lead > 1 && gain > math.Sqrt(lead) // the root is half of the lead on a logarithmic scale
}
