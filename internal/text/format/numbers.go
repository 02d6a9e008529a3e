package format

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// digits is the number of significant digits of a measured value.
const digits = 3

// Number formats a measured value.
func Number(x float64) string {
	text, whole := rounded(x)
	if whole {
		return grouped(text)
	}
	return text
}

// rounded formats x to three significant digits or as an integer. `whole` reports whether
// the result has no decimal places.
func rounded(x float64) (text string, whole bool) {
	switch {
	case math.IsNaN(x):
		return "–", false
	case math.IsInf(x, 0):
		return strings.TrimPrefix(strconv.FormatFloat(x, 'f', -1, 64), "+"), false
	case x == 0:
		return "0", true
	}
	decimals := digits - 1 - exponent(x)
	if decimals <= 0 {
		return strconv.FormatFloat(math.Round(x), 'f', 0, 64), true
	}
	return strconv.FormatFloat(x, 'f', decimals, 64), false
}

// exponent returns the decimal exponent of x after rounding: 2 for 99.96.
func exponent(x float64) int {
	text := strconv.FormatFloat(x, 'e', digits-1, 64)
	_, power, _ := strings.Cut(text, "e")
	n, _ := strconv.Atoi(power) // cannot fail on FormatFloat's output
	return n
}

// Integer formats an integer with thousands separators.
func Integer[T ~int | ~int64](n T) string {
	if n < 1000 {
		return grouped(strconv.FormatInt(int64(n), 10))
	}
	var text [26]byte // one allocation, for lists of many runs
	at := len(text)
	for digits := 0; n > 0; digits, n = digits+1, n/10 {
		if digits > 0 && digits%3 == 0 {
			at--
			text[at] = ','
		}
		at--
		text[at] = '0' + byte(n%10)
	}
	return string(text[at:])
}

// grouped inserts thousands separators into an integer.
func grouped(text string) string {
	sign := ""
	if strings.HasPrefix(text, "-") {
		sign, text = "-", text[1:]
	}
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return sign + text
}

// Coverage formats how many values of a total were checked: 1,000 of 210,000 values. A
// total of 0 is unknown and omitted.
func Coverage(checked, total int64) string {
	if total == 0 {
		return Count(int(checked), "value")
	}
	return Integer(checked) + " of " + Count(int(total), "value")
}

// Count formats a count with its noun: 1 node, 3 nodes.
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return Integer(n) + " " + noun + "s"
}

// Share formats a fraction as a whole percentage.
func Share(x float64) string { return grouped(strconv.FormatFloat(100*x, 'f', 0, 64)) + " %" }

// Pairs formats a map as name=value pairs, sorted by name.
func Pairs(m map[string]string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		parts = append(parts, name+"="+m[name])
	}
	return strings.Join(parts, " ")
}
