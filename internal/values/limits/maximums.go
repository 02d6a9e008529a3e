package limits

// Each limit has a row in docs/reference/limits.md. A limit's name must work as the subject of the
// sentence "… exceeds the limit of …".

// Limits on workload and experiment files. The YAML parser's time and memory use grow
// faster than linearly with the nesting depth and the number of fields and items.
var (
	YAMLSize   = define("YAML file size", 1<<20, Bytes)
	YAMLDepth  = define("YAML nesting depth", 64, Count)
	YAMLFields = define("number of YAML fields", 5_000, Count)
	YAMLItems  = define("number of YAML list items", 10_000, Count)
)

// Limits on text. Names and notes are measured in characters.
var (
	NameLength  = define("name length", 256, Count)
	ValueLength = define("value length", 64<<10, Bytes)
	NoteLength  = define("note length", 500, Count)
)

// Limits on workloads. core/load exports and enforces the same numbers, and the tests of
// cmd/benchctl check that the two sets agree.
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

// Experiments.
var (
	Runs            = define("number of runs", 100_000, Count)
	Threads         = define("number of threads", 1_000_000, Count)
	Nodes           = define("number of nodes", 1_000, Count)
	NetworkNodes    = define("number of nodes on an emulated network", 31, Count)
	Pods            = define("number of pods", 1_000, Count)
	Labels          = define("number of labels", 1_000, Count)
	Blocks          = define("number of blocks", 200, Count)
	Pairs           = define("number of pairs to decide", 1_000, Count)
	PairedSides     = define("number of paired sides", 8, Count)
	KeyPrefixLength = define("key prefix length", 100, Bytes)
	KeyPrefixParts  = define("number of key prefix parts", 8, Count)
	KeyParts        = define("number of key parts", 20, Count)
)

// Other files.
var (
	CredentialsSize = define("credentials file size", 1<<20, Bytes)
	LockFileSize    = define("lock file size", 1<<20, Bytes)
	ChartFileSize   = define("chart file size", 64<<20, Bytes)
)

// Limits on imports. The size and line limits apply to all files of one command together,
// because the files are held in memory and validated before anything is written.
var (
	ImportSize       = define("import size", 64<<20, Bytes)
	ImportLines      = define("number of imported lines", 200_000, Count)
	ImportLineLength = define("length of an imported line", 60<<10, Bytes) // benchfmt's reader stops at 64 KiB
	ImportCount      = define("imported operation count", 1_000_000_000_000, Count)
)

// Limits on what servers deliver. Sizes count uncompressed bytes.
var (
	MetricsSize    = define("size of a server's metrics", 16<<20, Bytes)
	MetricsLines   = define("number of lines of a server's metrics", 500_000, Count)
	MetricsSeries  = define("number of a server's metric series", 20_000, Count)
	ProfileSize    = define("profile size", 32<<20, Bytes)
	ProfileEntries = define("number of profile entries", 2_000_000, Count)
	ProfileParts   = define("total size of a CPU profile's parts", 512<<20, Bytes)
	RecordingSize  = define("flight recording size", 64<<20, Bytes)
)

// Queries and charts.
var (
	SelectionLength    = define("selection length", 64<<10, Bytes)
	SelectionKeys      = define("number of selection keys", 1_000, Count)
	WebSelectionLength = define("selection length in the web UI", 4<<10, Bytes)
	SQLValueSize       = define("SQL value size", 64<<20, Bytes)
	ChartSize          = define("chart width or height", 4_000, Count)
)
