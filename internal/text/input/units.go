package input

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

var byteUnits = map[string]float64{
	"b": 1, "byte": 1, "bytes": 1,
	"kb": 1e3, "mb": 1e6, "gb": 1e9, "tb": 1e12,
	"kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40,
	"ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30, "ti": 1 << 40,
}

// ByteUnit returns the bytes in a unit such as KB (1,000) or KiB (1,024), in upper or lower case.
// A bare k is not a unit, because it means 1,000 in a count and 1,024 in the sizes of most tools.
func ByteUnit(symbol string) (bytes float64, known bool) {
	bytes, known = byteUnits[strings.ToLower(symbol)]
	return bytes, known
}

// abbreviated has no m, which stands for minutes.
var abbreviated = regexp.MustCompile(`^(\d+(?:\.\d+)?)[\s\pZ]*([kKM])((?:[\s\pZ]*ops)?/s)?$`)

// ExpandCount writes out a count or a rate such as 5k, 1.5M or 2k/s. It returns other text unchanged.
func ExpandCount(text string) string {
	parts := abbreviated.FindStringSubmatch(text)
	if parts == nil {
		return text
	}
	exponent := "e3"
	if parts[2] == "M" {
		exponent = "e6"
	}
	x, err := strconv.ParseFloat(parts[1]+exponent, 64)
	if err != nil {
		return text
	}
	return strconv.FormatFloat(x, 'f', -1, 64) + parts[3]
}

var leadingZero = regexp.MustCompile(`^0\d[\d.]*[\s\pZ]*[\pL%/]*$`)

// CheckList rejects a number with a leading zero in a list of several items, because the commas in
// 1,024 or 0,05 probably do not separate items.
func CheckList(items []string) error {
	for _, item := range items {
		if len(items) > 1 && leadingZero.MatchString(Trim(item)) {
			return fmt.Errorf("the list item %s is ambiguous: write one number without a comma, or several without leading zeros", Quote(item))
		}
	}
	return nil
}
