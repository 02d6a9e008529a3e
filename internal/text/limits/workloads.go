package limits

// Limits on workloads. internal/model/load exports and enforces the same numbers, and the tests of
// internal/cli check that the two sets agree.
var (
	Version         = define("workload version", 1_000_000, Count)
	Phases          = define("number of phases", 100, Count)
	Keys            = define("number of keys", 100_000_000, Count)
	KeyDepth        = define("key tree depth", 16, Count)
	FanOut          = define("key tree fan-out", 10_000, Count)
	Skew            = define("skew", 100, Count)
	ValueSize       = define("value size", 16<<20, Bytes)
	Sizes           = define("number of value sizes", 100, Count)
	TransactionKeys = define("keys per transaction", 100, Count)
	Watchers        = define("number of watchers", 10_000, Count)
	InFlight        = define("requests in flight per session", 10_000, Count)
	Rate            = define("arrival rate", 10_000_000, Count)
	Steps           = define("number of steps", 1_000, Count)
	Faults          = define("number of faults", 100, Count)
	Groups          = define("number of groups", 32, Count)
	GroupName       = define("group name length", 20, Count)
	KeyLength       = define("key length", 250, Bytes)
)
