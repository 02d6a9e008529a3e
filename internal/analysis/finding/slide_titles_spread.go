package finding

import "github.com/benchctl/benchctl/internal/text/format"

// The findings in this file are titles of charts that have no statistical comparison to state. They
// describe the values that were measured, and never call a side better.

// StateSpread states how far any run is from the median of its series, as a fraction.
func StateSpread(quantity string, most float64) string {
	return "single runs differ from their median " + quantity + " by up to " + format.Share(most)
}

// StateShares states the range of the threads' operation counts, relative to an even split.
func StateShares(least, most float64) string {
	low, high := format.Share(least), format.Share(most)
	return "threads get " + format.If(low != high, low+" to ") + high + " of an even share of the operations"
}
