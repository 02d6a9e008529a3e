package format

import (
	"fmt"
	"math"
	"strings"
)

// Change formats a relative change as a signed percentage: +12.3 %, -0.500 %.
func Change(share float64) string {
	text := Number(100 * share)
	if share > 0 && !strings.HasPrefix(text, "–") {
		text = "+" + text
	}
	return text + " %"
}

// NotEnoughData is printed in place of a confidence interval that is [TooWide].
const NotEnoughData = "not enough data"

// TooWide reports whether the confidence interval of a ratio is too wide to mean anything: it
// spans more than a factor of ten, and allows for both a gain and a loss of 5 %.
func TooWide(low, high float64) bool { return low < 1/1.05 && high > 1.05 && high > 10*low }

// Changes formats the confidence interval of a change. It returns "" if the interval is unbounded,
// and [NotEnoughData] if it is too wide.
func Changes(low, high float64) string {
	if math.IsInf(low, 0) || math.IsInf(high, 0) || math.IsNaN(low) || math.IsNaN(high) {
		return ""
	}
	if TooWide(1+low, 1+high) {
		return NotEnoughData
	}
	return fmt.Sprintf("[%s, %s]", Change(low), Change(high))
}

// Points formats a difference of two fractions in percentage points: +0.25 pp.
func Points(difference float64) string { return strings.TrimSuffix(Change(difference), "%") + "pp" }

// PointsInterval formats a confidence interval in percentage points, or returns "" if it
// is unbounded.
func PointsInterval(low, high float64) string {
	if Changes(low, high) == "" {
		return ""
	}
	return fmt.Sprintf("[%s, %s]", Points(low), Points(high))
}

// Probability formats a probability as 0.031, or as "< 0.001" if it is smaller.
func Probability(p float64) string {
	if p < 0.001 {
		return "< 0.001"
	}
	return fmt.Sprintf("%.3f", p)
}

// Confidence formats a confidence level: 95 %, 98.3 %, 99.67 %. A level above 99.9 %, which results from
// correcting for many comparisons, is rounded down to 99.9 %, 99.99 % and so on. It never rounds up
// to 100 %.
func Confidence(level float64) string {
	missing := 100 * (1 - level)
	unit := math.Pow10(1 - int(math.Floor(math.Log10(missing)))) // keep two significant digits of `missing`
	missing = math.Round(missing*unit) / unit
	if missing < 0.1 {
		missing = math.Pow10(int(math.Ceil(math.Log10(missing) - 1e-9)))
	}
	return Exact(100-missing) + " %"
}
