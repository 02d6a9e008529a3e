package stats

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestLevelAfter(t *testing.T) {
	for name, c := range map[string]struct {
		looks  []Sizes
		paired bool
		want   float64
	}{
		"no look":                {nil, true, 0.05},
		"too few blocks":         {[]Sizes{{1, 1}, {3, 3}}, true, 0.05},
		"too few runs":           {[]Sizes{{3, 3}}, false, 0.05},
		"four blocks":            {[]Sizes{{3, 3}, {4, 4}}, true, (0.05 - 0.0231) / 2},
		"six blocks":             {[]Sizes{{6, 6}}, true, (0.05 - 0.0391) / 2},
		"a second extension":     {[]Sizes{{6, 6}, {12, 12}}, true, (0.05 - 0.0391) / 6},
		"signed ranks":           {[]Sizes{{12, 12}}, true, (0.05 - 174.0/4096) / 2},
		"rank sums":              {[]Sizes{{4, 4}}, false, (0.05 - 2.0/70) / 2},
		"almost nothing is left": {[]Sizes{{100, 100}}, false, 0.0005 / 2},
	} {
		if got := LevelAfter(c.looks, c.paired, 0.05); math.Abs(got/c.want-1) > 0.01 {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// The user extends an experiment with identical sides until it shows a difference.
func TestFalseVerdictsOfRepeatedExtensions(t *testing.T) {
	const trials = 10000
	for _, blocks := range [][]int{{1, 3, 6, 8, 11}, {4, 5, 6, 7, 8, 9, 10, 11}, {6, 12, 24}} {
		noise, corrected, uncorrected := rand.New(rand.NewPCG(4, 3)), 0, 0
		var looks []Sizes
		var levels []float64
		for _, n := range blocks {
			levels, looks = append(levels, LevelAfter(looks, true, alpha)), append(looks, Sizes{n, n})
		}
		ranked := map[int]func(int) float64{12: untiedP(12), 24: untiedP(24)}
		for range trials {
			var shifts []float64
			var sum, squares, rankSum float64
			wrong, naive := false, false
			for look, n := range blocks {
				for len(shifts) < n {
					shift := noise.NormFloat64()
					shifts, sum, squares = append(shifts, shift), sum+shift, squares+shift*shift
					for _, earlier := range shifts {
						if earlier+shift > 0 {
							rankSum++
						}
					}
				}
				p, count := 1.0, float64(n)
				if n >= fewestRanked {
					p = ranked[n](int(rankSum))
				} else if n >= FewestPaired {
					p = studentP(sum/math.Sqrt(count*(squares-sum*sum/count)/(count-1)), pairedFreedom(n))
				}
				wrong, naive = wrong || p <= levels[look], naive || p <= alpha
			}
			if wrong {
				corrected++
			}
			if naive {
				uncorrected++
			}
		}
		t.Logf("looks at %v: %d false verdicts in %d experiments, and %d without the correction", blocks, corrected, trials, uncorrected)
		if corrected > alpha*trials || uncorrected <= alpha*trials {
			t.Error("want at most 5 % only with the correction")
		}
	}
}
