package exchange

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// csvTable converts the cells of one CSV file to those of exported summaries. The methods that a
// cellReader calls accept nil, which stands for another format.
type csvTable struct {
	*collector
	header csvHeader
	width  int // the number of columns, up to the last one that has a heading
	rows   []packedRow

	columns     []csvColumn // those of the file, followed by those that the user gave a value
	unitColumns []unitColumn
	byName      map[string]*csvColumn
	allExact    bool // every column that is read has an exact heading
	missing     IncompleteError
	skipped     skippedRows
	isMix       bool // a total shows that the operations ran concurrently

	scales      map[string]float64 // the factors for the current row's numbers, by column
	assumedUnit map[string]bool    // the columns that took the setting latency_unit
}

func (t *csvTable) has(column string) bool { return t.byName[column] != nil }

func (t *csvTable) isExact(column string) bool {
	return t.has(column) && t.byName[column].source == exactly
}

// titleOf names a column in a message.
func (t *csvTable) titleOf(column string) string {
	if t == nil || !t.has(column) || t.isExact(column) || column == "started_at" {
		return column
	}
	return t.byName[column].title
}

// survey reads the rows, because the meaning of a cell can depend on the other rows.
func (t *csvTable) survey() error {
	t.width = len(t.header.cells)
	for t.header.cells[t.width-1] == "" {
		t.width--
	}
	t.scales, t.assumedUnit = map[string]float64{}, map[string]bool{}
	return t.eachRow(t.header, t.width, func(values []string) error {
		t.cellCount += int64(len(values))
		if t.cellCount > limits.ImportCells.Max {
			return fmt.Errorf("%w; import fewer rows at a time, or delete the columns that you ignore", limits.ImportCells.Exceeded())
		}
		t.rows = append(t.rows, packRow(t.line, values))
		return nil
	})
}

func (t *csvTable) haveSameCells(i, j int) bool {
	return !slices.ContainsFunc(t.rows, func(row packedRow) bool { return row.cell(i) != row.cell(j) })
}

// convert converts a number of the current row to its column's unit.
func (t *csvTable) convert(column string, x float64) float64 {
	if t == nil || cmp.Or(t.scales[column], 1) == 1 {
		return x
	}
	// Rounding makes 1.1k exactly 1100.
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x*t.scales[column], 'g', 15, 64), 64) // an overflow is rejected as out of range
	return rounded
}

// takeRow adds a row of the file.
func (t *csvTable) takeRow(written []string) error {
	values := make([]string, len(t.columns))
	copy(values, written[:t.width])
	clear(t.scales)
	kind := t.kindOf(written)
	if kind != resultRow && len(t.missing.Answers) == 0 || kind == totalRow {
		err := t.skipRow(kind, written)
		if err != nil || kind != failedRow {
			return err
		}
	}
	err := t.applyUnits(values)
	if err != nil && kind == resultRow { // a row without a rate may lack its unit too
		return err
	}
	for i := range t.columns {
		if t.columns[i].name == "" {
			continue
		}
		cell, err := t.readCell(&t.columns[i], values[i])
		if err != nil {
			return fmt.Errorf("%s %s %w", t.columns[i].title, input.Quote(values[i]), err)
		}
		values[i] = cell
	}
	row, err := csvRow(t.columns, values)
	if err != nil {
		return err
	}
	if len(t.missing.Answers) > 0 { // the row is only tried, to find the other answers that are needed
		row["store"], row["op"] = cmp.Or(row["store"], "store"), cmp.Or(row["op"], "op")
		maps.DeleteFunc(row, func(column, _ string) bool { return isLatencyColumn(column) && t.scales[column] == 0 })
	}
	if kind == failedRow && len(t.missing.Answers) == 0 {
		_, stated := t.writtenRate(written)
		return t.takeFailed(row, !stated)
	}
	err = t.take(row)
	if err != nil {
		return err
	}
	t.byLine[t.line].Spellings = t.spellingsIn(written)
	t.guard.addCells(t.rowAt(t.line))
	return nil
}

// readCell returns a cell without its unit, which it records in t.scales.
func (t *csvTable) readCell(c *csvColumn, cell string) (string, error) {
	if isMissingCell(escape.FromCSVCell(cell)) && !t.isName(c, cell) {
		cell = ""
	}
	if c.value != "" && cell != "" && cell != c.value {
		return "", fmt.Errorf("contradicts the value %s that was given for all rows", input.Quote(c.value))
	}
	cell = cmp.Or(cell, c.value)
	switch {
	case cell == "":
		return "", nil
	case c.name == "started_at":
		return t.orderDate(c, cell), nil
	case !c.isNumeric():
		return cmp.Or(c.spellings[cell], cell), nil
	}
	number, unit := splitCell(cell)
	if unit != "" {
		scale, err := cellScale(c.name, c.unit, unit)
		t.scales[c.name] = scale
		return number, err
	}
	if c.source == exactly {
		t.scales[c.name] = 1
		if isLatencyColumn(c.name) && fewNanoseconds.MatchString(cell) {
			t.warnOnce("tiny latencies", "%s %s is read as nanoseconds; if that is not its unit, correct the heading", c.title, input.Quote(cell))
		}
		return cell, nil
	}
	unit = cmp.Or(c.unit, t.unitOfBareNumber(c, cell))
	if unit == "" {
		return cell, nil
	}
	scale, err := unitScale(c.name, unit)
	t.scales[c.name] = scale
	return cell, err
}

// fewNanoseconds matches a number that is more likely to be in another unit.
var fewNanoseconds = regexp.MustCompile(`^\d\d?[.,]\d?[1-9]$`)

// unitOfBareNumber returns the unit of a number that has none in its cell or heading, or asks for it.
func (t *csvTable) unitOfBareNumber(c *csvColumn, cell string) string {
	_, err := input.Point.Number(cell)
	isZero := strings.Trim(cell, "0.,") == ""
	switch {
	case c.unit != "", !needsUnit(c.name), isZero, err != nil:
	case isLatencyColumn(c.name) && t.options.settings[latencyUnit] != "":
		t.assumedUnit[c.name] = true
		return t.options.settings[latencyUnit]
	case isLatencyColumn(c.name):
		t.missing.Add(fmt.Sprintf("latencies such as %s in column %s have no unit (ns, us, ms or s)", cell, input.Quote(c.title)),
			Answer{Text: latencyUnit + "=UNIT"})
	case c.name == errorRateColumn:
		t.missing.Add(fmt.Sprintf("column %s needs the unit %% or fraction", input.Quote(c.title)), Answer{Heading: c.title, Text: c.name + ":UNIT"})
	default:
		t.missing.Add(fmt.Sprintf("column %s has no unit (ms, s or min)", input.Quote(c.title)), Answer{Heading: c.title, Text: c.name + ":UNIT"})
	}
	return ""
}

var yearLast = regexp.MustCompile(`^(\d\d?)[/.-](\d\d?)[/.-](\d{4})\b`)

// orderDate puts the year first if the user gave the order of day and month, and asks for the order if it is needed.
func (t *csvTable) orderDate(c *csvColumn, cell string) string {
	switch c.unit {
	case "dmy":
		return yearLast.ReplaceAllString(cell, "$3-$2-$1")
	case "mdy":
		return yearLast.ReplaceAllString(cell, "$3-$1-$2")
	}
	if !yearLast.MatchString(cell) || c.value != "" {
		return cell
	}
	if _, _, err := input.Date(cell); err != nil {
		problem := fmt.Sprintf("the date %s in line %d needs the order of day and month, dmy or mdy", input.Quote(cell), t.line)
		t.missing.Add(problem, Answer{Heading: c.title, Text: "started_at:ORDER"})
		return "" // the row is only tried
	}
	return cell
}
