package average

import (
	"math"
	"testing"
)

func TestAnAverageAndItsName(t *testing.T) {
	for name, c := range map[string]struct {
		values    []float64
		geometric bool
		want      float64
		kind      string
	}{
		"a median":         {[]float64{1, 2, 32}, false, 2, "median"},
		"a geometric mean": {[]float64{1, 2, 32}, true, 4, "geometric mean"},
		"a zero":           {[]float64{0, 2, 32}, true, 2, "median"},
	} {
		e := Of(c.values, c.geometric)
		if math.Abs(e.Value-c.want) > 1e-12 || e.N != len(c.values) || KindsOf(e).Singular() != c.kind {
			t.Errorf("%s: got %+v", name, e)
		}
	}
	if e := Of([]float64{1000, 1000, 1000}, true); e.Value != 1000 {
		t.Errorf("equal values give %v", e.Value)
	}
	if kinds := KindsOf(Of([]float64{1, 2}, true), Of([]float64{3}, true)); kinds.Median {
		t.Error("a single run counts as a median")
	}
}
