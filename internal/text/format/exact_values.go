package format

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// Exact formats a number without padding. Fractions keep up to ten significant digits.
func Exact(x float64) string {
	if x == math.Trunc(x) && math.Abs(x) < 1e15 {
		return grouped(strconv.FormatFloat(x+0, 'f', 0, 64)) // adding 0 turns -0 into 0
	}
	short, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 10, 64), 64) // cannot fail on FormatFloat's output
	return strconv.FormatFloat(short, 'f', -1, 64)                          // without an exponent
}

// TickDuration formats nanoseconds as an axis tick label: 50 µs, 2 s.
func TickDuration(ns float64) string { return duration(ns, trimmed) }

// trimmed is like Number without trailing zeros after the decimal point.
func trimmed(x float64) string {
	text := Number(x)
	if strings.Contains(text, ".") {
		text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// ExactDuration formats a configured duration: 300 ms, 1.5 s, 1m30s, 2h.
func ExactDuration(d time.Duration) string {
	if d == 0 {
		return "0 s"
	}
	if d.Abs() < time.Minute {
		return TickDuration(float64(d))
	}
	text := d.String()
	for _, zero := range []string{"m0s", "h0m"} {
		if strings.HasSuffix(text, zero) {
			text = text[:len(text)-2]
		}
	}
	return text
}

// ExactSize formats a configured size in the largest binary unit that divides it.
func ExactSize(bytes float64) string {
	fit := sizes[0]
	for _, next := range sizes[1:] {
		if bytes == 0 || math.Mod(bytes, next.size) != 0 {
			break
		}
		fit = next
	}
	return Exact(bytes/fit.size) + " " + fit.name
}
