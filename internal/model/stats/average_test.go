package stats

import (
	"encoding/json"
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
		e := Average(c.values, c.geometric)
		if math.Abs(e.Value-c.want) > 1e-12 || e.N != len(c.values) || AverageKindsOf(e).Singular() != c.kind {
			t.Errorf("%s: got %+v", name, e)
		}
	}
	if e := Average([]float64{1000, 1000, 1000}, true); e.Value != 1000 {
		t.Errorf("equal values give %v", e.Value)
	}
	if kinds := AverageKindsOf(Average([]float64{1, 2}, true), Average([]float64{3}, true)); kinds.Median {
		t.Error("a single run counts as a median")
	}
}

func TestJSONHasTheMedianBesideAGeometricMean(t *testing.T) {
	for name, c := range map[string]struct {
		values        []float64
		geometric     bool
		value, median float64
	}{
		"an odd count":  {[]float64{32, 1, 2}, true, 4, 2},
		"an even count": {[]float64{64, 1, 4, 1}, true, 4, 2.5},
		"a median":      {[]float64{32, 1, 2}, false, 2, 0},
		"a zero":        {[]float64{32, 0, 2}, true, 2, 0},
	} {
		encoded, err := json.Marshal(Average(c.values, c.geometric))
		if err != nil {
			t.Fatal(err)
		}
		var got struct{ Value, Median float64 }
		err = json.Unmarshal(encoded, &got)
		if err != nil || math.Abs(got.Value-c.value) > 1e-12 || math.Abs(got.Median-c.median) > 1e-12 {
			t.Errorf("%s: got %s (error: %v)", name, encoded, err)
		}
	}
}
