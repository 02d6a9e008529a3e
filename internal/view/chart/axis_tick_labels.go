package chart

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// multiple is a multiple of a base unit, such as a millisecond.
type multiple struct {
	name string
	size float64
}

// multiplesOf lists the multiples of the units that have any, in ascending order.
var multiplesOf = map[Unit][]multiple{
	Time:  {{"ns", 1}, {"µs", 1e3}, {"ms", 1e6}, {"s", 1e9}},
	Bytes: {{"B", 1}, {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}},
}

// Labels formats the positions of one axis without rounding, all in the same unit.
func (u Unit) Labels(places []float64) []string {
	return moreslices.Map(places, u.exactLabels(places))
}

// exactLabels returns a function that formats the given configured values in one unit.
func (u Unit) exactLabels(places []float64) func(float64) string {
	if multiplesOf[u] == nil {
		return u.exact
	}
	m := u.common(places, u == Bytes)
	return func(x float64) string { return format.Exact(x/m.size) + " " + m.name }
}

// roundLabels returns a function that formats the given ticks in one unit.
func (u Unit) roundLabels(ticks []float64) func(float64) string {
	if multiplesOf[u] == nil {
		return u.round
	}
	// Ticks that are round decimal numbers of bytes are rounded to a binary unit if they are large.
	exact := u == Time || !slices.ContainsFunc(ticks, func(x float64) bool { return x >= 1e6 })
	m := u.common(ticks, u == Bytes && exact)
	for _, binary := range multiplesOf[u] { // see sizeScale
		uneven := func(x float64) bool { return x != 0 && math.Abs(math.Remainder(100*x/binary.size, 1)) > 1e-9 }
		reachesUnit := len(ticks) > 1 && ticks[0] == 0 && ticks[len(ticks)-1] >= 0.75*binary.size
		if u == Bytes && binary.size > 1 && reachesUnit && !slices.ContainsFunc(ticks, uneven) {
			m, exact = binary, true
		}
	}
	return func(x float64) string {
		switch {
		case x == 0:
			return "0"
		case exact:
			return format.Exact(x/m.size) + " " + m.name
		}
		return format.Number(x/m.size) + " " + m.name
	}
}

// common returns the multiple that suits the middle of the values' range. If `quarters` is set,
// every value must be a whole number of quarters of it.
func (u Unit) common(values []float64, quarters bool) multiple {
	low, high := math.Inf(1), 0.0
	for _, x := range values {
		if x != 0 {
			low, high = min(low, math.Abs(x)), max(high, math.Abs(x))
		}
	}
	middle := math.Sqrt(low * high) // the geometric mean
	best := multiplesOf[u][0]
	for _, m := range multiplesOf[u] {
		uneven := func(x float64) bool { return math.Mod(x, m.size/4) != 0 }
		if high >= m.size && 4*middle >= m.size && (!quarters || !slices.ContainsFunc(values, uneven)) {
			best = m
		}
	}
	return best
}
