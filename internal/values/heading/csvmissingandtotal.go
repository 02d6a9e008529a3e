package heading

import (
	"slices"
	"strings"
)

// IsMissing reports whether a cell is a mark for a missing value.
func IsMissing(cell string) bool {
	switch strings.ToLower(cell) {
	case "-", "--", "–", "—", "n/a", "n.a.", "na", "#n/a", "nan", "null", "none", "?":
		return true
	}
	return false
}

// IsTotal reports whether the name of an operation marks the sum of the other rows.
func IsTotal(op string) bool {
	return slices.Contains([]string{"total", "totals", "aggregated", "overall"}, strings.ToLower(op))
}
