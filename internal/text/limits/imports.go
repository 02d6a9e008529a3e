package limits

// Limits on imports. The limits on size, lines and cells apply to all files of one command
// together, because the files are held in memory and validated before anything is written.
var (
	ImportSize       = define("import size", 64<<20, Bytes)
	ImportLines      = define("number of imported lines", 50_000, Count)
	ImportCells      = define("number of imported cells", 10_000_000, Count)
	ImportLineLength = define("length of an imported line", 60<<10, Bytes) // benchfmt's reader stops at 64 KiB
	ImportPairs      = define("number of imported labels and parameters", 100_000, Count)
	ImportCount      = define("imported operation count", 1_000_000_000_000, Count)
)
