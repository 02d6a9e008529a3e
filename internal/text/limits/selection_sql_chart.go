package limits

// Queries and charts.
var (
	SelectionLength    = define("selection length", 64<<10, Bytes)
	SelectionKeys      = define("number of selection keys", 1_000, Count)
	WebSelectionLength = define("selection length in the web UI", 4<<10, Bytes)
	SQLValueSize       = define("SQL value size", 64<<20, Bytes)
	ChartSize          = define("chart width or height", 4_000, Count)
)
