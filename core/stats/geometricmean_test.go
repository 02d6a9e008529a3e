package stats

import (
	"math"
	"testing"
)

func TestGeometricMean(t *testing.T) {
	// The logarithms have the standard error ln(2)/√3, and t is 4.303 with two degrees of freedom.
	e := GeometricMean([]float64{1, 4, 1, 4})
	if want := math.Pow(2, 1+4.3027/math.Sqrt(3)); math.Abs(e.Value-2) > 1e-9 || math.Abs(e.High/want-1) > 1e-3 || math.Abs(e.Low*e.High-4) > 1e-9 {
		t.Errorf("got %+v, want 2 up to %v", e, want)
	}
	if e := GeometricMean([]float64{1, 4}); e.N != 2 || e.Known() {
		t.Errorf("two values: %+v", e)
	}
	if e := GeometricMean([]float64{1, 0}); e.N != 0 {
		t.Errorf("with zero: %+v", e)
	}
}

func TestLogRatiosLevelAfter(t *testing.T) {
	if got := LogRatiosLevelAfter([]int{1, 3}, 0.02); got != 0.02 {
		t.Errorf("looks without an interval leave %v", got)
	}
	if got, want := LogRatiosLevelAfter([]int{2, 6, 9}, 0.02), LevelAfter([]Sizes{{2, 2}, {6, 6}, {9, 9}}, true, 0.02); math.Abs(got-want) > 1e-12 || got >= 0.02/6 {
		t.Errorf("got %v, want %v", got, want)
	}
}
