package limits

// Limits on workload and experiment files. The YAML parser's time and memory use grow
// faster than linearly with the nesting depth and the number of fields and items.
var (
	YAMLSize   = define("YAML file size", 1<<20, Bytes)
	YAMLDepth  = define("YAML nesting depth", 64, Count)
	YAMLFields = define("number of YAML fields", 5_000, Count)
	YAMLItems  = define("number of YAML list items", 10_000, Count)
)
