package limits

import "time"

const (
	second = int64(time.Second)
	day    = int64(24 * time.Hour)
)

// Limits on durations. Both are far below the 292-year maximum of time.Duration, so sums
// and multiples do not overflow.
var (
	Duration           = define("duration", 1_000*day, Nanoseconds)
	ExperimentDuration = define("total duration of the experiment", 36_500*day, Nanoseconds)
)

// Limits on emulated latencies. A longer one has the wrong unit, such as 3m for 3ms.
var (
	RoundTrip    = define("round-trip time", 10*second, Nanoseconds)
	SyncDuration = define("sync duration", 10*second, Nanoseconds)
)
