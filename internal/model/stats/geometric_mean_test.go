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

// Expected values are from scipy 1.10.1's stats.t.ppf.
func TestStudent(t *testing.T) {
	for freedom, want := range map[float64]float64{1: 12.70620474, 3: 3.18244631, 4.2: 2.72507272, 5: 2.57058184, 98: 1.98446745} {
		if got := student(freedom, 0.975); !near(got, want, 1e-7) {
			t.Errorf("%v degrees of freedom: %v, want %v", freedom, got, want)
		}
	}
}
