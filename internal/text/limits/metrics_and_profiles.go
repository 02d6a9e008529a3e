package limits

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
