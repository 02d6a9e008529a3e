package limits

// Each limit has a row in docs/limits.md. Its name reads as the subject of
// "… exceeds the limit of …".

// Workload and experiment files. The YAML parser's time and memory grow faster than
// nesting and fields do.
var (
	YAMLSize   = define("YAML file size", 1<<20, Bytes)
	YAMLDepth  = define("YAML nesting depth", 64, Count)
	YAMLFields = define("number of YAML fields", 5_000, Count)
)

// Imports. Size and lines count all files of one command, which are held in memory so
// that they are validated before anything is written.
var (
	ImportSize       = define("import size", 64<<20, Bytes)
	ImportLines      = define("number of imported lines", 200_000, Count)
	ImportLineLength = define("length of an imported line", 60<<10, Bytes) // benchfmt's reader stops at 64 KiB
	ImportCount      = define("imported operation count", 1_000_000_000_000, Count)
)

// Names.
var (
	NameLength = define("name length", 1<<10, Bytes)
)

// Experiments.
var (
	Runs    = define("number of runs", 100_000, Count)
	Threads = define("number of threads", 1_000_000, Count)
	Nodes   = define("number of nodes", 1_000, Count)
)
