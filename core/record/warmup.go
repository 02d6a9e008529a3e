package record

// The kinds of events that say whether a run was measured at steady state.
const (
	WarmUpSteady    = "warm-up-steady"     // an automatic warm-up ended because performance was steady
	WarmUpNotSteady = "warm-up-not-steady" // it ended without that, usually at its maximum
	StillWarming    = "still-warming"      // throughput rose during a measured phase
)
