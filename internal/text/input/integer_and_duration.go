package input

import (
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	// decimalInteger allows an underscore between digits, as YAML 1.1, Go and Python do.
	decimalInteger  = regexp.MustCompile(`^[-+]?\d+(?:_\d+)*(?:\.(\d*))?([eE][-+]?\d{1,2})?$`)
	prefixedInteger = regexp.MustCompile(`^0[xo][0-9a-fA-F]+$`)
)

// Integer parses a whole number in any unambiguous notation: 12000, 12_000, 12000.0, 1.2e4
// or 0x2ee0. It rejects 12.000, which means twelve thousand in many countries.
func Integer(text string) (*big.Int, bool) {
	const longest = 100 // more digits than any field takes
	if len(text) > longest {
		return nil, false
	}
	if prefixedInteger.MatchString(text) {
		return new(big.Int).SetString(text, 0)
	}
	parts := decimalInteger.FindStringSubmatch(text)
	if parts == nil || len(parts[1]) == 3 && parts[2] == "" {
		return nil, false
	}
	x, ok := new(big.Rat).SetString(strings.ReplaceAll(text, "_", ""))
	if !ok || !x.IsInt() {
		return nil, false
	}
	return x.Num(), true
}

// Int64 is like [Integer], but also rejects a number that does not fit.
func Int64(text string) (int64, bool) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, true
	}
	n, ok := Integer(text)
	if !ok || !n.IsInt64() {
		return 0, false
	}
	return n.Int64(), true
}

var durationPart = regexp.MustCompile(`^([\d.]+(?:[eE][-+]?\d+)?)[\s\pZ]*(\pL+)[\s\pZ]*`)

// timeUnits maps the words for units of time to Go's symbols.
var timeUnits = map[string]string{
	"nanosecond": "ns", "microsecond": "us", "usec": "us", "millisecond": "ms", "msec": "ms",
	"second": "s", "sec": "s", "minute": "m", "min": "m", "hour": "h", "hr": "h",
}

// Duration parses Go's durations, and also those with spaces, words or exponents, such as
// "12 s", "2 minutes" and "1m 30s".
func Duration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err == nil {
		return d, nil
	}
	var compact strings.Builder
	for rest := Trim(text); rest != ""; {
		part := durationPart.FindStringSubmatch(rest)
		if part == nil {
			return 0, err
		}
		number, unit := part[1], part[2]
		if x, notNumber := strconv.ParseFloat(number, 64); notNumber == nil && strings.ContainsAny(number, "eE") {
			number = strconv.FormatFloat(x, 'f', -1, 64)
		}
		if symbol, ok := timeUnits[strings.TrimSuffix(strings.ToLower(unit), "s")]; ok {
			unit = symbol
		}
		compact.WriteString(number + unit)
		rest = rest[len(part[0]):]
	}
	if d, compactErr := time.ParseDuration(compact.String()); compactErr == nil {
		return d, nil
	}
	return 0, err
}
