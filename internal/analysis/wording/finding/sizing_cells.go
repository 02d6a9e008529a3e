package finding

import (
	"fmt"
	"strconv"

	"github.com/benchctl/benchctl/internal/text/format"
)

// TellsHeadroom reports whether the bounds of a headroom say more about the store than its verdict does.
// `passed` and `missed` are multiples of the load, or nil.
func TellsHeadroom(passed, missed *float64, machineLimited bool) bool {
	switch {
	case machineLimited:
		return false
	case passed == nil:
		return missed != nil && *missed < 1
	}
	return missed != nil || *passed != 1
}

// FormatCores returns the cores that a node used, or "" if they are unknown.
func FormatCores(cores *float64) string {
	if cores == nil {
		return ""
	}
	return strconv.FormatFloat(*cores, 'f', 2, 64)
}

// FormatMemory returns a number of bytes, or "" if it is unknown.
func FormatMemory(bytes *float64) string {
	if bytes == nil {
		return ""
	}
	return format.Size(int64(*bytes))
}

// Meets says in a word whether a candidate meets its targets. `result` is as in JSON documents.
func Meets(result string, runsMet, runs int) string {
	switch result {
	case "pass":
		return "yes"
	case "fail":
		return "no"
	case "too close":
		return "close"
	case "mixed":
		return fmt.Sprintf("%d of %d", runsMet, runs)
	}
	return "unknown"
}
