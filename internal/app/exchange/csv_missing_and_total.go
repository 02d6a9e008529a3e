package exchange

import (
	"slices"
	"strings"
	"unicode"
)

// isMissingCell reports whether a cell is a mark for a missing value.
func isMissingCell(cell string) bool {
	switch strings.ToLower(cell) {
	case "-", "--", "–", "—", "n/a", "n.a.", "na", "#n/a", "nan", "null", "none", "?", "#div/0!", "#value!":
		return true
	}
	return false
}

// isTotalCell reports whether the name of an operation marks the sum of the other rows.
func isTotalCell(op string) bool {
	return slices.Contains([]string{"total", "totals", "aggregated", "overall"}, strings.ToLower(op))
}

// labelsSummaryRow reports whether a cell, such as "Grand total" or "Average:", may label a row that sums up others.
func labelsSummaryRow(cell string) bool {
	for word := range strings.FieldsSeq(cell) {
		word = strings.ToLower(strings.Trim(word, ":*"))
		if isTotalCell(word) || slices.Contains([]string{"subtotal", "sum", "average", "avg", "mean", "median"}, word) {
			return true
		}
	}
	return false
}

// isNonzeroCell reports whether a cell may hold a number other than zero.
func isNonzeroCell(cell string) bool {
	counts := func(r rune) bool { return unicode.IsDigit(r) && r != '0' }
	return strings.ContainsFunc(cell, counts) && strings.Trim(cell, "()[]") != "1/s"
}

// isUnitless reports whether a cell in a row of units says that its column has none.
func isUnitless(cell string) bool {
	words := []string{"", "0", "#", "n", "count", "number", "name", "text", "unit", "units", "clients", "threads", "nodes", "requests"}
	return isMissingCell(cell) || slices.Contains(words, strings.ToLower(strings.TrimSuffix(cell, ":")))
}

// areUnits reports whether a row gives the units of its columns.
func areUnits(row []string) bool {
	found := false
	for _, cell := range row {
		unit := strings.Trim(cell, "()[]")
		if isUnitless(unit) {
			continue
		}
		if !isUnit(unit) {
			return false
		}
		found = true
	}
	return found
}
