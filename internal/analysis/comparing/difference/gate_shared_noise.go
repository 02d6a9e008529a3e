package difference

import (
	"math"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
)

// This file applies thresholds to rows that share their noise. A gate uses the same estimates as a
// report, but its intervals are corrected for many rows and for the rounds at which an experiment can stop.

const (
	// mainWeight is how many times more of the error rate a row of the main setup gets than another row.
	// Its phases are longer, so it has few rows to share its noise with.
	mainWeight = 4
	// borrowedMargin widens the interval of a row that was measured once, because nothing would show
	// that it is noisier than the rows that lend it their noise.
	borrowedMargin = 1.5
)

// weighSetups returns a factor for the significance level of each cell that shares its noise. Their mean is 1.
func weighSetups(cells []Compared) map[*roundRatios]float64 {
	cells = moreslices.Filter(cells, func(c Compared) bool { return c.ratios != nil })
	if len(cells) == 0 {
		return nil
	}
	main, others := splitMain(cells)
	unit := float64(len(cells)) / float64(mainWeight*len(main)+len(others))
	weights := map[*roundRatios]float64{}
	for _, c := range main {
		weights[c.ratios] = mainWeight * unit
	}
	for _, c := range others {
		weights[c.ratios] = unit
	}
	return weights
}

// levelOfRound returns the part of a significance level that the cell's last round gets. The early stops
// get the most, because they are the usual ones and have the fewest degrees of freedom.
func (c Compared) levelOfRound(level float64) float64 {
	const first, second = 2.0 / 3, 1.0 / 6
	switch further := len(c.ratios.logs) - design.FewestRounds(c.ratios.tookTurns); {
	case further <= 0:
		return first * level
	case further == 1:
		return second * level
	}
	return c.levelPerLook((1 - first - second) * level)
}

// concludeSharingNoise judges a cell with the levels of [Compared.lookAt]. It returns false, and leaves the
// cell unchanged, if there are too few repeats: a row that was measured once can only show a regression, and
// three rounds must not let a likely regression through as inconclusive.
func (c Compared) concludeSharingNoise(limit judge.Limit, strict, lenient float64) (concluded bool) {
	e := c.ratios.estimate
	once := c.onlyRound != nil
	if once {
		e.Deviation *= borrowedMargin
	}
	low, high := e.Mean-e.HalfWidth(strict), e.Mean+e.HalfWidth(strict)
	if limit.OnDecrease() {
		low = max(low, min(e.Mean-e.HalfWidth(lenient), 0))
	} else {
		high = min(high, max(e.Mean+e.HalfWidth(lenient), 0))
	}
	low, high = math.Expm1(low), math.Expm1(high)

	change := math.Expm1(e.Mean)
	likely := limit.FarExceededBy(change) || limit.ExceededBy(change) && e.P() <= comparison.Significance
	regressed := limit.ClearlyExceededBy(change, low, high)
	if !regressed && (once || likely && e.Rounds < c.firstLook()) {
		return false
	}
	c.concludeEstimate(e, low, high, low > 0 || high < 0, strict)
	return true
}
