package exchange

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/input"
)

var (
	cellUnit   = regexp.MustCompile(`^([-+]?[\d.,][\d.,_'’\pZ]*(?:[eE][-+]?\d+)?)[\s\pZ]*([\pL%/].*)$`)
	wholeTime  = regexp.MustCompile(`^` + timeUnit + `$`)
	wholeRate  = regexp.MustCompile(`^(?:` + rateUnit + `|([km]?)ops)$`)
	dataUnit   = regexp.MustCompile(`^(?:[kmgt]i?)?(?:b|bytes?|bits?)(?:(?:/|p|per)(?:s|sec|second))?$`)
	finalToken = regexp.MustCompile(`[_ -]([^_ -]+)$`)
	perTime    = regexp.MustCompile(`(?:per|/)[_ -]+` + timeUnit + `$`)
	word       = regexp.MustCompile(`(?i)us[_ -](?:east|west|central)|(?:[^_ ,()\[\]-]+[_ -]per[_ -])?[^_ ,()\[\]-]+`)
	prefixes   = map[string]float64{"": 1, "k": 1e3, "m": 1e6}
)

// splitCell splits a cell such as "11.5 ms". A cell that does not begin with a number has no unit.
func splitCell(cell string) (number, unit string) {
	if cell == "" || '0' <= cell[len(cell)-1] && cell[len(cell)-1] <= '9' {
		return cell, ""
	}
	parts := cellUnit.FindStringSubmatch(cell)
	if parts == nil {
		return cell, ""
	}
	return input.Trim(parts[1]), parts[2]
}

// unitIn returns the unit at the end of any heading, such as "tail (ms)" or tail_ms, or "".
func unitIn(title string) string {
	if parts := bracketed.FindStringSubmatch(title); parts != nil && isUnit(parts[2]) {
		return parts[2]
	}
	parts := finalToken.FindStringSubmatch(title)
	if parts == nil || perSecond.MatchString(input.Fold(title)) {
		return ""
	}
	key := keyOf(parts[1])
	isTime := wholeTime.MatchString(key)
	if isTime && perTime.MatchString(input.Fold(title)) { // the time is the denominator of a rate
		return ""
	}
	isData := dataUnit.MatchString(key) && len(key) > 1
	if isTime || isData || namesRateUnit(key) {
		return parts[1]
	}
	return ""
}

// namesRateUnit reports whether a word of a heading is a unit of a rate. A bare "ops" may be a count.
func namesRateUnit(key string) bool { return wholeRate.MatchString(key) && key != "ops" }

// innerUnit returns the only word of a heading that is a unit of a latency or a rate, as in read_ms_tail, or "".
func innerUnit(column, title string) string {
	units := moreslices.Filter(word.FindAllString(title, -1), func(unit string) bool {
		key := keyOf(unit)
		return isLatencyColumn(column) && wholeTime.MatchString(key) || isRate(column) && namesRateUnit(key)
	})
	if len(units) != 1 {
		return ""
	}
	return units[0]
}

// isUnit reports whether a text is a unit of time, rate, data or count, or a percent sign.
func isUnit(text string) bool {
	key := keyOf(text)
	return nanoseconds(key) > 0 || wholeRate.MatchString(key) || dataUnit.MatchString(key) || multiplier(text) > 0 || key == "%"
}

// nanoseconds returns the length of a unit of time, or 0.
func nanoseconds(key string) float64 {
	switch key {
	case "min", "minute", "minutes":
		return 60e9
	case "h", "hr", "hour", "hours":
		return 3600e9
	}
	switch {
	case !wholeTime.MatchString(key):
		return 0
	case strings.HasPrefix(key, "n"):
		return 1
	case strings.HasPrefix(key, "u"), strings.HasPrefix(key, "μ"), strings.HasPrefix(key, "micro"):
		return 1e3
	case strings.HasPrefix(key, "m"):
		return 1e6
	}
	return 1e9
}

// multiplier returns the value of k or M, or 0. A small m could be milli, million or minutes.
func multiplier(unit string) float64 {
	switch unit {
	case "k", "K":
		return 1e3
	case "M":
		return 1e6
	}
	return 0
}

func isRate(column string) bool { return strings.HasPrefix(column, "throughput") }

func isCountHeading(column string) bool {
	return column == "ops" || column == "errors" || column == "threads"
}

// needsUnit reports whether a bare number in a column has no meaning.
func needsUnit(column string) bool {
	return isLatencyColumn(column) || column == "seconds" || column == errorRateColumn
}

// takesUnit reports whether a column's numbers may have a unit.
func takesUnit(column string) bool {
	return needsUnit(column) || isRate(column) || isCountHeading(column)
}

// unitScale returns the factor that converts a number in a unit to the unit of a column. The error's
// message has no subject, because the caller puts the heading or the cell in front of it.
func unitScale(column, unit string) (float64, error) {
	key := keyOf(unit)
	scale, want := 0.0, "no unit"
	switch {
	case isLatencyColumn(column):
		scale, want = nanoseconds(key), "ns, us, ms or s"
	case column == "seconds":
		scale, want = nanoseconds(key)/1e9, "ms, s or min"
	case column == errorRateColumn:
		scale, want = map[string]float64{"%": 0.01, "fraction": 1}[key], "% or fraction"
	case isRate(column):
		scale, want = max(multiplier(unit), ratePerSecond(key)), "operations per time, such as ops/s, kops/s or ops/min"
	case isCountHeading(column):
		scale, want = multiplier(unit), "a count, with k or M at most"
	}
	if scale == 0 {
		return 0, fmt.Errorf("has the unit %s, but %s takes %s", input.Quote(unit), headingName(column), want)
	}
	return scale, nil
}

func ratePerSecond(key string) float64 {
	parts := wholeRate.FindStringSubmatch(key)
	if parts == nil {
		return 0
	}
	scale := prefixes[parts[1]+parts[3]]
	if parts[2] != "" {
		scale *= 1e9 / nanoseconds(parts[2])
	}
	return scale
}

// cellScale is like [unitScale] for a cell that has its own unit. `ofHeading` is the unit in the column's heading, or "".
func cellScale(column, ofHeading, ofCell string) (float64, error) {
	scale, err := unitScale(column, ofCell)
	if err != nil || ofHeading == "" {
		return scale, err
	}
	stated, err := unitScale(column, ofHeading)
	switch {
	case err != nil, stated == scale:
		return stated, err
	case multiplier(ofCell) > 0 && stated <= 1: // such as 12k under ops/s
		return stated * scale, nil
	}
	return 0, fmt.Errorf("contradicts the column's unit, %s", ofHeading)
}
