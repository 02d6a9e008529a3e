package history

import "math"

// This file measures how much a result varies from one execution to the next.

// point is the logarithm of one result.
type point struct {
	row        int
	value      float64
	conditions string // equal for two results of the same versions and options on the same machine
}

// differences returns those between results under the same conditions, because an upgrade is no noise. If
// the conditions change most of the time, as a nightly build does, it returns those between neighbours.
func differences(points []point) []float64 {
	var repeated, neighbours []float64
	last := map[string]float64{}
	for i, p := range points {
		earlier, seen := last[p.conditions]
		if seen {
			repeated = append(repeated, math.Abs(p.value-earlier))
		}
		if i > 0 {
			neighbours = append(neighbours, math.Abs(p.value-points[i-1].value))
		}
		last[p.conditions] = p.value
	}
	if !oftenRepeated(points) {
		return neighbours
	}
	return repeated
}

// oftenRepeated reports whether at least a third of the points have the conditions of an earlier one.
func oftenRepeated(points []point) bool {
	distinct := map[string]bool{}
	for _, p := range points {
		distinct[p.conditions] = true
	}
	return 3*(len(points)-len(distinct)) >= len(points)
}
