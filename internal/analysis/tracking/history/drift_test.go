package history_test

import (
	"math/rand/v2"
	"testing"
)

// Twelve results lose a third, either evenly or in one step.
func TestLawOnlyAStepHasOneDate(t *testing.T) {
	for seed := range uint64(20) {
		for _, gradual := range []bool{false, true} {
			h, _ := analyze(scaled(rand.New(rand.NewPCG(seed, 4)), noise{row: 0.01, run: 0.01}, 12, 1, func(i, _ int) float64 {
				if gradual {
					return 1 - 0.03*float64(i)
				}
				return slowerIf(i >= 2+int(seed%10))
			}))
			if len(h.Changes) == 0 || (h.List(nil).Lead.Typical.End > 0) != gradual {
				t.Errorf("seed %d, gradual %v: %s", seed, gradual, h.Headline)
			}
		}
	}
}
