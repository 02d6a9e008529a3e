package chart

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Unit is the unit of an axis.
type Unit int

// The units.
const (
	Count Unit = iota
	Time       // nanoseconds
	Bytes
	Share // a fraction, shown as a percentage
	Ratio // a ratio, shown as a factor such as 1.43×
	// Factor is a ratio that is shown as a factor of at least 1 in both directions: 0.5 is 2×. A
	// label must give the direction.
	Factor
	Date // seconds since 1970; an x axis gets calendar ticks in local time
)

// measured formats a measured value.
func (u Unit) measured(x float64) string {
	if math.IsInf(x, 1) {
		return "not recovered"
	}
	switch u {
	case Time:
		return format.Duration(time.Duration(x))
	case Bytes:
		return format.Size(int64(x))
	case Share:
		return format.Number(100*x) + " %"
	case Ratio:
		return format.Number(x) + "×"
	case Factor:
		return format.Number(max(x, 1/x)) + "×"
	}
	return format.Number(x)
}

// round formats a tick label of a unit that has no multiples.
func (u Unit) round(x float64) string {
	switch u {
	case Share:
		return format.Exact(100*x) + " %"
	case Ratio:
		return format.Exact(x) + "×"
	case Factor:
		return format.Exact(math.Round(max(x, 1/x)*1e6)/1e6) + "×"
	}
	return u.exact(x)
}

// exact formats a configured value without rounding.
func (u Unit) exact(x float64) string {
	switch u {
	case Time:
		return format.ExactDuration(time.Duration(x))
	case Bytes:
		return format.ExactSize(x)
	case Date:
		return dateOf(x).Format(time.DateTime)
	}
	return format.Exact(x)
}
