// Package average combines the runs of one result into the value that every view shows.
package average

import (
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
)

// Of returns the geometric mean of some values if that is asked for, and otherwise their median. It
// also returns the median if a value has no logarithm.
func Of(values []float64, geometric bool) stats.Estimate {
	if !geometric || len(values) < 2 {
		return stats.Summarize(values)
	}
	e := stats.GeometricMean(values)
	if e.N == 0 {
		return stats.Summarize(values)
	}
	e.Geometric = true
	e.Value = min(max(e.Value, slices.Min(values)), slices.Max(values)) // rounding must not change equal values
	if format.TooWide(e.Low/e.Value, e.High/e.Value) {
		e.Low, e.High = math.Inf(-1), math.Inf(1)
	}
	return e
}

// Kinds records which averages a table or a chart shows.
type Kinds struct{ Geometric, Median, Largest bool }

// KindsOf returns the averages among some estimates.
func KindsOf(estimates ...stats.Estimate) (k Kinds) {
	for _, e := range estimates {
		k.Add(e)
	}
	return k
}

// Add records the average of an estimate. A single run is no average.
func (k *Kinds) Add(e stats.Estimate) {
	k.Geometric = k.Geometric || e.Geometric
	k.Median = k.Median || !e.Geometric && !e.Largest && e.N > 1
	k.Largest = k.Largest || e.Largest
}

// Singular names the average of one value, such as "geometric mean".
func (k Kinds) Singular() string { return k.name("geometric mean", "median", "maximum") }

// Plural names the averages of several values, such as "medians".
func (k Kinds) Plural() string { return k.name("geometric means", "medians", "maxima") }

func (k Kinds) name(geometric, median, largest string) string {
	var names []string
	if k.Geometric {
		names = append(names, geometric)
	}
	if k.Median || !k.Geometric && !k.Largest {
		names = append(names, median)
	}
	if k.Largest {
		names = append(names, largest)
	}
	return strings.Join(names, " or ")
}
