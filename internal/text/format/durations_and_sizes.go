package format

import (
	"math"
	"strconv"
	"time"
)

// unit is a display unit and its size in the base unit.
type unit struct {
	size float64
	name string
}

var (
	times = []unit{{1, "ns"}, {1e3, "µs"}, {1e6, "ms"}, {1e9, "s"}}
	sizes = []unit{{1, "B"}, {1 << 10, "KiB"}, {1 << 20, "MiB"}, {1 << 30, "GiB"}, {1 << 40, "TiB"}}
)

// fitting returns the largest unit in which x is at least 1 after rounding. `each` is the
// factor between consecutive units.
func fitting(x float64, units []unit, each float64) unit {
	fit := units[0]
	for _, next := range units[1:] {
		if written(x/fit.size) < each {
			break
		}
		fit = next
	}
	return fit
}

// written returns the absolute value of x, rounded as it is displayed.
func written(x float64) float64 {
	text, _ := rounded(math.Abs(x))
	value, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return 0
	}
	return value
}

// Duration formats a measured duration: 12.3 ms, 1.00 s.
func Duration(d time.Duration) string { return duration(float64(d), Number) }

func duration(ns float64, number func(float64) string) string {
	if ns == 0 {
		return "0"
	}
	u := fitting(ns, times, 1000)
	if u.size == 1 {
		number = Exact // nanoseconds need no decimal places
	}
	return number(ns/u.size) + " " + u.name
}

// Moment formats an offset into a run, to the millisecond.
func Moment(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', 3, 64) + " s" }

// Size formats bytes in binary units.
func Size(bytes int64) string {
	u := fitting(float64(bytes), sizes, 1024)
	if u.size == 1 {
		return Integer(bytes) + " B"
	}
	return Number(float64(bytes)/u.size) + " " + u.name
}
