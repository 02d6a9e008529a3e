package record

// The event kinds that record whether a run was measured at steady state.
const (
	WarmUpSteady    = "warm-up-steady"     // an automatic warm-up ended because performance was steady
	WarmUpNoRise    = "warm-up-no-rise"    // an automatic warm-up found no rise, but performance varied too much to be called steady
	WarmUpNotSteady = "warm-up-not-steady" // an automatic warm-up ended before steady state, usually at its maximum duration
	ClusterWarmUp   = "warm-up-cluster"    // the cluster was warmed up at full speed
	StillWarming    = "still-warming"      // throughput rose or latency fell during a measured phase
)

// EndsWarmUp reports whether an event of this kind is the outcome of an automatic warm-up.
func EndsWarmUp(kind string) bool {
	return kind == WarmUpSteady || kind == WarmUpNoRise || kind == WarmUpNotSteady
}
