package exchange

import (
	"slices"
	"strings"
	"unicode"
)

// IsMissing reports whether a cell is a mark for a missing value.
func IsMissing(cell string) bool {
	switch strings.ToLower(cell) {
	case "-", "--", "–", "—", "n/a", "n.a.", "na", "#n/a", "nan", "null", "none", "?", "#div/0!", "#value!":
		return true
	}
	return false
}

// IsTotal reports whether the name of an operation marks the sum of the other rows.
func IsTotal(op string) bool {
	return slices.Contains([]string{"total", "totals", "aggregated", "overall"}, strings.ToLower(op))
}

// LabelsSummary reports whether a cell, such as "Grand total" or "Average:", may label a row that sums up others.
func LabelsSummary(cell string) bool {
	for word := range strings.FieldsSeq(cell) {
		word = strings.ToLower(strings.Trim(word, ":*"))
		if IsTotal(word) || slices.Contains([]string{"subtotal", "sum", "average", "avg", "mean", "median"}, word) {
			return true
		}
	}
	return false
}

// IsNonzero reports whether a cell may hold a number other than zero.
func IsNonzero(cell string) bool {
	counts := func(r rune) bool { return unicode.IsDigit(r) && r != '0' }
	return strings.ContainsFunc(cell, counts) && strings.Trim(cell, "()[]") != "1/s"
}

// IsUnitless reports whether a cell in a row of units says that its column has none.
func IsUnitless(cell string) bool {
	words := []string{"", "0", "#", "n", "count", "number", "name", "text", "unit", "units", "clients", "threads", "nodes", "requests"}
	return IsMissing(cell) || slices.Contains(words, strings.ToLower(strings.TrimSuffix(cell, ":")))
}

// AreUnits reports whether a row gives the units of its columns.
func AreUnits(row []string) bool {
	found := false
	for _, cell := range row {
		unit := strings.Trim(cell, "()[]")
		if IsUnitless(unit) {
			continue
		}
		if !IsUnit(unit) {
			return false
		}
		found = true
	}
	return found
}
