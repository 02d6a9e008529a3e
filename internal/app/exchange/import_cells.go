package exchange

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
	"unique"

	"golang.org/x/text/unicode/norm"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// cells holds the values of a row as text, keyed by the column names of exported
// summaries. A row is the result of one operation in one phase of a run.
type cells map[string]string

// dateLabel is the cell for a benchfmt "date" line, which other tools write in any form.
const dateLabel = "date"

// These constants limit imported values. Within the limits, a float64 represents every
// integer exactly, and no sum, ratio or variance overflows.
const (
	maxInteger          = 1e15
	minFloat, maxFloat  = 1e-9, 1e18
	maxSeconds          = 1e9
	firstYear, lastYear = 1970, 2199
)

// cellError is an invalid value in a column.
type cellError struct {
	column string
	err    error
}

func (e *cellError) Error() string { return e.err.Error() }
func (e *cellError) Unwrap() error { return e.err }

// cellReader parses the cells of a row and keeps the first error. An empty or invalid cell
// gives the zero value.
type cellReader struct {
	*collector
	row cells
	err error
}

func (r *cellReader) fail(column string, err error) {
	if r.err == nil && err != nil {
		r.err = &cellError{column, err}
	}
}

// reject records an error that names the column, its value and the problem.
func (r *cellReader) reject(column, predicate string) {
	r.fail(column, fmt.Errorf("%s %s %s", r.table.titleOf(column), input.Quote(r.row[column]), predicate))
}

func (r *cellReader) name(column string) string {
	name, err := input.Name(column, r.row[column])
	r.fail(column, err)
	return name
}

// isCount reports whether a column must be a whole number. Latencies are rounded instead.
func isCount(d described) bool { return d.kind == integer && !strings.HasSuffix(d.name, "_ns") }

func (r *cellReader) number(d described) float64 {
	text := r.row[d.name]
	if text == "" {
		return 0
	}
	// In plain CSV, as `export` writes it, the point in 1.234 is a decimal point unless
	// other numbers in the file contradict that. Counts have no such default, because the
	// point in 100.000 may well be a thousands separator.
	decimal := r.decimal
	if decimal == 0 && r.commaSeparated && !isCount(d) && strings.Contains(text, ".") {
		decimal = input.Point
	}
	x, err := decimal.Number(text)
	x = r.table.convert(d.name, x)
	switch {
	case err != nil:
		r.table.askAboutDecimalMark(d.name, text)
		r.reject(d.name, err.Error())
	case x < 0:
		r.reject(d.name, "is negative")
	case isCount(d) && x != math.Trunc(x):
		r.reject(d.name, "is not a whole number")
	case d.kind == integer && x > maxInteger:
		r.reject(d.name, fmt.Sprintf("is out of range: the maximum is %g", maxInteger))
	case d.kind == float && !inRange(x):
		r.reject(d.name, fmt.Sprintf("is out of range: want 0, or %g to %g", minFloat, maxFloat))
	default:
		return math.Abs(x) // turns -0 into 0
	}
	return 0
}

func inRange(x float64) bool { return x == 0 || minFloat <= x && x <= maxFloat }

func (r *cellReader) float(column string) float64 { return r.number(described{column, float}) }

func (r *cellReader) integer(column string) int64 {
	return int64(math.Round(r.number(described{column, integer})))
}

func (r *cellReader) limited(column string, limit limits.Limit) int64 {
	n := r.integer(column)
	if err := limit.Check(n); err != nil {
		r.fail(column, fmt.Errorf("column %s: %w", column, err))
	}
	return n
}

func (r *cellReader) boolean(column string) bool {
	value, ok := parseTruth(r.row[column])
	if !ok {
		r.reject(column, "is invalid: want 1, 0, true or false")
	}
	return value
}

func parseTruth(cell string) (value, ok bool) {
	switch strings.ToLower(cell) {
	case "1", "1.0", "1,0", "t", "true", "yes":
		return true, true
	case "", "0", "0.0", "0,0", "f", "false", "no":
		return false, true
	}
	return false, false
}

func (r *cellReader) date(column string) time.Time {
	if r.row[column] == "" {
		return time.Time{}
	}
	t, assumedUTC, err := input.Date(r.row[column])
	switch year := t.UTC().Year(); {
	case err != nil:
		r.reject(column, err.Error())
		return time.Time{}
	case year < firstYear || year > lastYear:
		r.reject(column, fmt.Sprintf("is out of range: want a year from %d to %d", firstYear, lastYear))
		return time.Time{}
	case t.After(r.now.Add(24 * time.Hour)):
		r.warnOnce("future dates", "%s %s is in the future, so the run will count as the newest", column, input.Quote(r.row[column]))
	case assumedUTC:
		r.warnOnce("times without a zone", "%s %s has no time zone; such times are read as UTC", column, input.Quote(r.row[column]))
	}
	return t
}

// distinctFromDate adds the archive's resolution to an evening west of Greenwich, such as 19:00-05:00, that
// would otherwise be archived like the next day's date.
func distinctFromDate(t time.Time) time.Time {
	if format.IsDate(t) && t.Day() != t.UTC().Day() {
		return t.Add(time.Millisecond)
	}
	return t
}

// decodeCell reads a JSON cell. An error message shows `example` as the expected form.
func decodeCell[T any](r *cellReader, column, example string, into *T) {
	if text := r.row[column]; text != "" && json.Unmarshal([]byte(text), into) != nil {
		r.reject(column, "is invalid: want JSON such as "+example)
	}
}

// pairs reads the "labels" or "params" column. Keys must be valid names; values are free
// text.
func (r *cellReader) pairs(column string) map[string]string {
	var written map[string]string
	decodeCell(r, column, `{"size":"100"}`, &written)
	if len(written) == 0 {
		return written
	}
	kind := strings.TrimSuffix(column, "s")
	pairs := make(map[string]string, len(written))
	for _, raw := range slices.Sorted(maps.Keys(written)) {
		key, err := input.Name(kind, raw)
		r.fail(column, err)
		if _, twice := pairs[key]; twice {
			r.fail(column, fmt.Errorf("%s %s appears twice", kind, input.Quote(key)))
		}
		key = unique.Make(key).Value() // each row has decoded its own copy
		pairs[key] = norm.NFC.String(written[raw])
		r.checkLookAlike(kind, key)
		r.checkLookAlike(kind+"."+key, r.masker.Label(key, pairs[key]))
	}
	r.pairCount += int64(len(pairs))
	if r.pairCount > limits.ImportPairs.Max {
		r.fail(column, errTooManyPairs)
	}
	return r.sharedPairs.Get(sha256.Sum256([]byte(r.row[column])), func() map[string]string { return pairs })
}

var errTooManyPairs = fmt.Errorf("%w; import fewer rows at a time, or ignore some columns", limits.ImportPairs.Exceeded())
