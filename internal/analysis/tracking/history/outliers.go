package history

import (
	"math"
	"slices"
	"sync"
)

// outlierAt returns the deviation of a single result after which the line returns to its level, with nothing recorded, or nil.
func (l *Line) outlierAt(at int) *Shift {
	before, after := l.neighbour(at, -1), l.neighbour(at, 1)
	level := math.Sqrt(before * after)
	returns := 2*math.Abs(math.Log(after/before)) < math.Abs(math.Log(l.Values[at]/level))
	isRecorded := func(e Event) bool { return !e.Routine || !l.Searched && e.Kind != EventLabel }
	if !returns || slices.ContainsFunc(l.Series.eventsIn(at, at+1), isRecorded) {
		return nil
	}
	s := &Shift{Line: l, At: at}
	s.setLevels(level, l.Values[at])
	return s
}

// neighbour returns the nearest known value in a direction, or NaN.
func (l *Line) neighbour(at, direction int) float64 {
	for at += direction; at >= 0 && at < len(l.Values); at += direction {
		if !math.IsNaN(l.Values[at]) {
			return l.Values[at]
		}
	}
	return math.NaN()
}

// findOutliers adds the outliers that the test against controls misses, such as those that all stores share.
func (l *Line) findOutliers() {
	const minSize, minSteps = 0.2, 6
	noise := sync.OnceValue(func() *trend { return trendOf(l) })
	for at := 1; l.Searched && l.Listed() && at < len(l.Values); at++ {
		if math.IsNaN(l.Values[at]) || math.Abs(l.Values[at]/l.Values[at-1]-1) < minSize || noise() == nil {
			continue
		}
		s := l.outlierAt(at)
		if s != nil && s.size() > minSteps*noise().step {
			l.outliers = append(l.outliers, s)
		}
	}
}
