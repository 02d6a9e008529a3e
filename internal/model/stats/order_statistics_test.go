package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestEveryOrderStatistic(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for name, draw := range map[string]func() float64{
		"normal":     rng.NormFloat64,
		"ties":       func() float64 { return float64(rng.IntN(4) - 2) },
		"constant":   func() float64 { return 3 },
		"heavy tail": func() float64 { return math.Exp(100 * rng.NormFloat64()) },
	} {
		for _, n := range []int{1, 2, 7, 40} {
			a, b := make([]float64, n), make([]float64, n+3)
			for _, values := range [][]float64{a, b} {
				for i := range values {
					values[i] = draw()
				}
				slices.Sort(values)
			}
			var means, shifts, gaps []float64
			for i, v := range b {
				for j, w := range b[i:] {
					if means = append(means, v/2+w/2); j > 0 {
						gaps = append(gaps, w-v)
					}
				}
				for _, w := range a {
					shifts = append(shifts, v-w)
				}
			}
			for i, set := range []ordered{averages(b), differences(a, b), distances(b)} {
				for k, want := range slices.Sorted(slices.Values([][]float64{means, shifts, gaps}[i])) {
					if got := set.at(k + 1); got != want {
						t.Fatalf("%s, %d values, set %d: number %d is %v, want %v", name, n, i, k+1, got, want)
					}
				}
			}
		}
	}
}

func TestOrderStatisticsNeedFewSplits(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	values := make([]float64, 2000)
	for i := range values {
		values[i] = rng.NormFloat64()
	}
	slices.Sort(values)
	set, splits := averages(values), 0
	splitAt := set.splitAt
	set.splitAt = func(t float64) split { splits++; return splitAt(t) }
	if set.at(set.n / 2); splits > 20 {
		t.Errorf("the median took %d splits; bisection takes 64", splits)
	}
}
