package workload

import (
	"regexp"
	"slices"
	"strconv"
)

// withSymbol matches a number and the symbol of its unit.
var withSymbol = regexp.MustCompile(`^(\d[\d._]*(?:[eE][-+]?\d+)?)[\s\pZ]*([\pL%/]+)$`)

// symbols holds the factors of the symbols that may follow a number. KB is absent, because it
// can mean 1,000 or 1,024 bytes.
var symbols = map[Unit]map[string]float64{
	UnitBytes:   {"B": 1, "bytes": 1, "kB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40},
	UnitRate:    {"/s": 1, "ops/s": 1},
	UnitPercent: {"%": 1},
}

// strip converts a value such as "4 KiB" or "200/s" to a plain number of the unit. It returns
// any other text unchanged.
func (u Unit) strip(text string) string {
	parts := withSymbol.FindStringSubmatch(text)
	if parts == nil {
		return text
	}
	factor, known := symbols[u][parts[2]]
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
	for unit := range symbols { // no two units share a symbol
		text = unit.strip(text)
	}
	for _, t := range []ParamType{ParamInt, ParamFloat, ParamDuration} {
		if value, err := t.canonical(text); err == nil {
			values = append(values, value)
		}
	}
	return slices.Compact(values)
}
