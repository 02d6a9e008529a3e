package finding

import "github.com/benchctl/benchctl/internal/model/stats"

// Variation holds the results under each value of the settings that vary within a store, apart from the
// counts of nodes and threads.
type Variation struct {
	Keys   []string
	Stores []string
	// Variants has a setup for each combination of values, which its Settings name. The stores are not ranked, and
	// each store's values are from the rounds that measured all of its variants.
	Variants []Setup
	// Labels names the varied settings of each series. It has "" for a store that has none of them.
	Labels map[string]string
	// Emulated means that all keys are emulated latencies.
	Emulated bool
}

// SameRounds explains why a value differs from that of all runs of its setup. It has no full stop.
func SameRounds(compared string) string {
	return "only the rounds that measured all " + compared + " are compared"
}

// Rounds lets a chart compare setups about which the summary has no finding.
type Rounds interface {
	// Align narrows some series to the rounds that measured all of them. It returns those that lose a run, by name.
	Align(series []string) map[string]Aligned
}

// Aligned is a series without the rounds that another series lacks.
type Aligned struct {
	Runs  []int64 // those that remain
	Value func(metric string, of Operation) stats.Estimate
}
