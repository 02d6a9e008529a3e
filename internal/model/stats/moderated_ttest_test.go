package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"gonum.org/v1/gonum/stat"
)

func TestOneRowGetsStudentsTest(t *testing.T) {
	e := PooledEstimates([][]float64{{1, 2, 3}}, 2)[0]
	if half := e.HalfWidth(0.05); e.Mean != 2 || math.Abs(half-2.4841) > 1e-3 || math.Abs(e.P()-0.0742) > 1e-3 {
		t.Errorf("%+v has the half-width %v and p = %v", e, half, e.P())
	}
	if rounds := e.RoundsToDecide(0.05, 0.05); rounds != 4 {
		t.Errorf("%d rounds would decide it, want 4", rounds)
	}
}

func TestRowsWithoutNoise(t *testing.T) {
	all := PooledEstimates([][]float64{{0, 0, 0}, {1, 1, 1}, {2, 2, 2}}, 2)
	if all[0].P() != 1 || all[1].P() != 0 || all[1].HalfWidth(0.05) != 0 {
		t.Errorf("%+v", all)
	}
}

func TestLawsOfEstimates(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		rounds := 3 + random.IntN(8)
		rows := make([][]float64, 1+random.IntN(12))
		for i := range rows {
			noise := random.Float64()
			for range rounds {
				rows[i] = append(rows[i], float64(i)+noise*random.NormFloat64())
			}
		}
		all := PooledEstimates(rows, rounds-1)
		slices.Reverse(rows)
		for i, e := range PooledEstimates(rows, rounds-1) {
			if other := all[len(all)-1-i]; math.Abs(e.Deviation-other.Deviation) > 1e-9 {
				t.Fatalf("the order of the rows changes %+v to %+v", other, e)
			}
			if e.Deviation < stat.StdDev(rows[i], nil)-1e-9 {
				t.Fatalf("%+v is quieter than its row %v", e, rows[i])
			}
			if excludesZero := math.Abs(e.Mean) > e.HalfWidth(0.05); excludesZero != (e.P() < 0.05) {
				t.Fatalf("the interval and the p-value of %+v disagree", e)
			}
		}
	}
}

func TestHochberg(t *testing.T) {
	got := Hochberg([]float64{0.5, math.NaN(), 0.01, 0.04, 0.03})
	want := []float64{0.5, math.NaN(), 0.04, 0.08, 0.08}
	same := func(a, b float64) bool { return math.Abs(a-b) < 1e-12 || math.IsNaN(a) && math.IsNaN(b) }
	if !slices.EqualFunc(got, want, same) {
		t.Errorf("got %v, want %v", got, want)
	}
}
