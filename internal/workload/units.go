package workload

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/text/input"
)

// withSymbol matches a number and the symbol of its unit.
var withSymbol = regexp.MustCompile(`^(\d[\d._]*(?:[eE][-+]?\d+)?)[\s\pZ]*([\pL%/]+)$`)

// factor returns the factor of a symbol that may follow a number of the unit.
func (u Unit) factor(symbol string) (_ float64, known bool) {
	switch u {
	case UnitBytes:
		return input.ByteUnit(symbol)
	case UnitRate:
		return 1, symbol == "/s" || symbol == "ops/s"
	case UnitPercent:
		return 1, symbol == "%"
	}
	return 0, false
}

// canonical validates a value of a type, which may have the unit's symbol, and returns it in canonical form.
func (u Unit) canonical(t ParamType, text string) (string, error) {
	if t != ParamInt && t != ParamFloat {
		return t.canonical(u.strip(text))
	}
	value, err := t.canonical(u.plain(text))
	if err != nil && u == UnitBytes && withSymbol.MatchString(text) {
		return "", fmt.Errorf("%w: write a size such as 100, 4KB (4,000 bytes) or 4KiB (4,096 bytes)", err)
	}
	return value, err
}

// plain is like strip, and also writes out a count such as 5k.
func (u Unit) plain(text string) string {
	if u != UnitBytes {
		text = input.ExpandCount(text)
	}
	return u.strip(text)
}

// strip converts a value such as "4 KiB" or "200/s" to a plain number of the unit. It returns
// any other text unchanged.
func (u Unit) strip(text string) string {
	parts := withSymbol.FindStringSubmatch(text)
	if parts == nil {
		return text
	}
	factor, known := u.factor(parts[2])
	x, err := strconv.ParseFloat(parts[1], 64)
	switch {
	case !known || err != nil:
		return text
	case factor == 1:
		return parts[1]
	}
	return strconv.FormatFloat(x*factor, 'g', 15, 64) // 15 digits hide the rounding error
}

// joinSymbol removes the space in a value such as "50 ms".
func joinSymbol(text string) string { return withSymbol.ReplaceAllString(text, "$1$2") }

// CanonicalValues returns the results that [Definition.ParamValue] can give for a value, whatever the
// parameter's type and unit. It returns none for a value that is valid only as a string.
func CanonicalValues(name, text string) (values []string) {
	if name == ParamFaults {
		if faults, err := parseFaults(text); err == nil {
			return []string{spell(faults)}
		}
	}
	for _, unit := range []Unit{UnitBytes, UnitRate, UnitPercent} { // no two units share a symbol
		text = unit.plain(text)
	}
	for _, t := range []ParamType{ParamInt, ParamFloat, ParamDuration} {
		if value, err := t.canonical(text); err == nil {
			values = append(values, value)
		}
	}
	return slices.Compact(values)
}

// Unit is the unit of a field's value.
type Unit string

// The units.
const (
	UnitNone     Unit = "" // counts, strings, and parameters used with conflicting units
	UnitBytes    Unit = "bytes"
	UnitDuration Unit = "duration" // in Go syntax, such as 1.5s
	UnitRate     Unit = "1/s"
	UnitPercent  Unit = "percent"
	UnitWeight   Unit = "weight" // relative to the other weights
)
