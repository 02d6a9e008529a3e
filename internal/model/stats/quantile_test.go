package stats

import (
	"math"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"
)

func TestUpperQuantileIsStudents(t *testing.T) {
	for _, freedom := range []float64{1, 1.3, 2, 2.7, 5, 10, 99.5, 1000} {
		for _, tail := range []float64{0.4, 0.2, 0.025, 1e-3, 1e-6} {
			want := distuv.StudentsT{Sigma: 1, Nu: freedom}.Quantile(1 - tail)
			got := upperQuantile(freedom, tail)
			if math.IsNaN(got) || math.Abs(got/want-1) > 1e-9 {
				t.Errorf("%v degrees of freedom, tail %v: got %v, want %v", freedom, tail, got, want)
			}
		}
	}
}
