package stats

import (
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

// This file combines the runs of one result into the value that every view shows.

// Average returns the geometric mean of some values if that is asked for, and otherwise their median. It
// also returns the median if a value has no logarithm.
func Average(values []float64, geometric bool) Estimate {
	if !geometric || len(values) < 2 {
		return Summarize(values)
	}
	e := GeometricMean(values)
	if e.N == 0 {
		return Summarize(values)
	}
	e.Geometric = true
	e.Value = min(max(e.Value, slices.Min(values)), slices.Max(values)) // rounding must not change equal values
	if format.TooWide(e.Low/e.Value, e.High/e.Value) {
		e.Low, e.High = math.Inf(-1), math.Inf(1)
	}
	return e
}

// AverageKinds records which averages a table or a chart shows.
type AverageKinds struct{ Geometric, Median, Largest bool }

// AverageKindsOf returns the averages among some estimates.
func AverageKindsOf(estimates ...Estimate) (k AverageKinds) {
	for _, e := range estimates {
		k.Add(e)
	}
	return k
}

// Add records the average of an estimate. A single run is no average.
func (k *AverageKinds) Add(e Estimate) {
	k.Geometric = k.Geometric || e.Geometric
	k.Median = k.Median || !e.Geometric && !e.Largest && e.N > 1
	k.Largest = k.Largest || e.Largest
}

// Singular names the average of one value, such as "geometric mean".
func (k AverageKinds) Singular() string { return k.name("geometric mean", "median", "maximum") }

// Plural names the averages of several values, such as "medians".
func (k AverageKinds) Plural() string { return k.name("geometric means", "medians", "maxima") }

func (k AverageKinds) name(geometric, median, largest string) string {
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
