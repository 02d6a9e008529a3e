package finding

// Variation holds the results under each value of the settings that vary within a store, apart from the
// counts of nodes and threads.
type Variation struct {
	Keys   []string
	Stores []string
	// Variants has a setup for each combination of values, which its Settings name. The stores are not ranked, and
	// each store's values are from the rounds that measured all of its variants.
	Variants []NamedSetup
	// Emulated means that all keys are emulated latencies.
	Emulated bool
}

// SameRounds explains why a value differs from that of all runs of its setup. It has no full stop.
func SameRounds(compared string) string {
	return "only the rounds that measured all " + compared + " are compared"
}
