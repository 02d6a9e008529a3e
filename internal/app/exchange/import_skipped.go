package exchange

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/input"
)

// rowKind says why a row is skipped.
type rowKind string

const (
	resultRow rowKind = ""
	failedRow rowKind = "without a rate"
	totalRow  rowKind = "of totals"
	noteRow   rowKind = "of units or notes"
)

// skippedRows holds the rows of a table that have no result.
type skippedRows struct {
	lines   map[rowKind][]int
	missing []missingResult
}

// hasResult reports whether a row has a rate or failed requests.
func (t *csvTable) hasResult(row []string) bool {
	has := func(column string) bool {
		for i := range t.columns {
			if t.columns[i].name == column && isNonzeroCell(t.cellOf(row, i)) {
				return true
			}
		}
		return false
	}
	hasRate := has("throughput") || has("throughput_per_thread") || has("ops") && has("seconds")
	return hasRate || has("errors") || has(errorRateColumn)
}

func (t *csvTable) cellOf(row []string, column int) string {
	if column < t.width && row[column] != "" {
		return row[column]
	}
	return t.columns[column].value
}

// kindOf classifies a row as it is written.
func (t *csvTable) kindOf(row []string) rowKind {
	var hasStore, hasOp, hasSetup, labelled bool
	filled := 0
	for i := range t.columns {
		c := &t.columns[i]
		cell := t.cellOf(row, i)
		if cell == "" || isMissingCell(cell) && !t.isName(c, cell) {
			continue
		}
		hasStore = hasStore || c.name == "store"
		phaseNamesOp := c.name == "phase" && (cell != c.value || !t.has("op")) // a total gets the given phase too
		hasOp = hasOp || c.name == "op" || phaseNamesOp
		if cell == c.value {
			continue
		}
		filled++
		hasSetup = hasSetup || !c.isResult()
		if !labelsSummaryRow(cell) {
			continue
		}
		labelled = true
		marksTotals := c.name == "op" && c.source != exactly || c.name == "store" && !t.archived[[2]string{c.name, cell}]
		namesTotal := marksTotals && isTotalCell(cell) && len(t.rows) > 1
		takesNoWords := c.isNumeric() && !c.isResult() || c.name == "started_at"
		if namesTotal || takesNoWords {
			return totalRow
		}
	}
	named := hasStore && hasOp && strings.ContainsFunc(strings.Join(row, ""), isAlphanumeric) // a rule or a Markdown fence names nothing
	anonymous := !hasStore && !hasOp
	switch {
	case labelled && !named, anonymous && !hasSetup && t.has("store") && t.hasResult(row):
		return totalRow
	case t.hasResult(row):
		return resultRow
	case !named && filled <= 1 && row[0] != "", anonymous, areUnits(row):
		return noteRow
	}
	return failedRow
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// skipRow records the line of a row without a result. It rejects a row of units that would change the meaning of other rows.
func (t *csvTable) skipRow(kind rowKind, row []string) error {
	if t.skipped.lines == nil {
		t.skipped.lines = map[rowKind][]int{}
	}
	t.skipped.lines[kind] = append(t.skipped.lines[kind], t.line)
	for i, c := range t.columns[:t.width] {
		unit := strings.Trim(row[i], "()[]")
		if kind != noteRow || !c.isResult() || isUnitless(unit) {
			continue
		}
		if i == 0 && !isUnit(unit) { // the first cell may hold the text of a note
			continue
		}
		assumed := "ops/s"
		if isLatencyColumn(c.name) {
			assumed = t.options.settings[latencyUnit]
		}
		stated, err := unitScale(c.name, unit)
		used, _ := unitScale(c.name, cmp.Or(c.unit, assumed)) // 0 if the column has no unit
		if err != nil || stated != used {
			return fmt.Errorf("%s is not the unit of column %s: give one unit, in the heading", input.Quote(unit), input.Quote(c.title))
		}
	}
	return nil
}

// reportSkipped lists the skipped rows, and fails if there are no others.
func (t *csvTable) reportSkipped() error {
	const maxListed = 50
	for _, kind := range []rowKind{failedRow, totalRow, noteRow} {
		lines := slices.Compact(t.skipped.lines[kind])
		if len(lines) == 0 {
			continue
		}
		rows := format.Count(len(lines), "row") + " " + string(kind)
		if len(t.runs) == 0 {
			return at(t.file, lines[0], fmt.Errorf("the file has no result, but %s", rows))
		}
		var listed []string
		for _, line := range lines[:min(len(lines), maxListed)] {
			listed = append(listed, "line "+strconv.Itoa(line))
		}
		if len(lines) > maxListed {
			listed = append(listed, fmt.Sprintf("and %d more", len(lines)-maxListed))
		}
		t.warn("skipped rows", "%s: skipped %s: %s", t.file, rows, strings.Join(listed, ", "))
	}
	return nil
}
