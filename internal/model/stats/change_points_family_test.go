package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Long series have many streaks of outliers, which must not count as levels.
func TestLongConstantFamiliesRarelyHaveChangePoints(t *testing.T) {
	testenv.Slow(t)
	for name, noise := range map[string]func(*rand.Rand) float64{
		"heavy tails": func(rng *rand.Rand) float64 { return 0.08 * rng.NormFloat64() / math.Sqrt(rng.ExpFloat64()+1e-3) },
		"outliers": func(rng *rand.Rand) float64 {
			if rng.IntN(20) == 0 {
				return rng.Float64()
			}
			return 0.05 * rng.NormFloat64()
		},
	} {
		for _, length := range []int{60, 150} {
			rng, alarms := rand.New(rand.NewPCG(44, 1)), 0
			for range 100 {
				family := make([]Sequence, 54)
				for i := range family {
					for range length {
						family[i].Values = append(family[i].Values, math.Exp(noise(rng)))
					}
				}
				if found, _ := SegmentTogether(family); slices.ContainsFunc(found, func(s Segments) bool { return len(s.Cuts) > 0 }) {
					alarms++
				}
			}
			if t.Logf("%s, %d values: %d of 100 have a change", name, length, alarms); alarms > 5 {
				t.Errorf("%s, %d values: too many false alarms", name, length)
			}
		}
	}
}
