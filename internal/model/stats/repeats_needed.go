package stats

import (
	"math"
	"sort"
)

// MaxRepeats limits the estimate of RepeatsToDecide.
const MaxRepeats = 1000

// RepeatsToDecide estimates the total number of repeats with which an undecided interval
// would exclude zero or fit within the margin, if the effect and the noise stay as
// measured. It returns MaxRepeats+1 if more than [MaxRepeats] repeats are needed, and 0
// if there is no estimate.
func (d Difference) RepeatsToDecide(margin float64) int {
	have := min(d.A, d.B)
	if !d.Enough {
		return max(d.Needed, have+1)
	}
	if !d.Known() {
		return 0
	}
	scaled := math.Log1p
	if d.linear {
		scaled = func(share float64) float64 { return share }
	}
	low, high := scaled(d.Low), scaled(d.High)
	middle := (low + high) / 2
	// room is the largest half-width with which the interval would exclude zero, or fit within the margin.
	room := max(math.Abs(middle), min(scaled(margin)-middle, middle-scaled(-margin)))
	freedom := func(n int) int {
		if d.Paired {
			return pairedFreedom(n)
		}
		return max(1, 2*n-2)
	}
	// deviation is the noise of one repeat, which is recovered from the interval's width.
	deviation := (high - low) / 2 / student(float64(freedom(have)), 1-d.level/2) * math.Sqrt(float64(have))
	return have + 1 + sort.Search(MaxRepeats-have, func(more int) bool {
		n := have + 1 + more
		return studentP(room/deviation*math.Sqrt(float64(n)), freedom(n)) <= d.level
	})
}
