package stats

import (
	"math"
	"slices"

	"github.com/aclements/go-moremath/mathx"
)

// outliers describes the isolated outliers of some series.
type outliers struct {
	heights []float64 // distance from the nearer neighbour, ascending
	values  int       // number of values in the series
}

// poolOutliers estimates how often outliers occur. Logarithmic series share one estimate, because
// a single series has too few of them.
func poolOutliers(all []*levels) {
	const lowest = 2.5 // in median steps
	shared := &outliers{}
	for _, l := range all {
		l.outliers = shared
		if !l.scale.logarithmic {
			l.outliers = &outliers{}
		}
		l.outliers.values += len(l.values) - 2
		for i := 1; i+1 < len(l.values); i++ {
			up, down := l.values[i]-l.values[i-1], l.values[i]-l.values[i+1]
			if height := min(math.Abs(up), math.Abs(down)); up*down > 0 && height > lowest*l.step {
				l.outliers.heights = append(l.outliers.heights, height)
			}
		}
		if l.outliers != shared {
			slices.Sort(l.outliers.heights)
		}
	}
	slices.Sort(shared.heights)
}

// chanceOfOutliers returns the probability that outliers alone explain the shorter of two
// segments. Among thousands of values, three outliers in four are common, and a t-test takes them
// for a level.
func (l *levels) chanceOfOutliers(from, at, to int, t tested) float64 {
	if l.outliers == nil {
		return 0
	}
	short := l.values[from:at]
	own := t.before
	other := t.after
	if to-at < at-from {
		short = l.values[at:to]
		own = t.after
		other = t.before
	}
	apart := 0
	for _, v := range short {
		if math.Abs(v-own) < math.Abs(v-other) {
			apart++
		}
	}
	if apart == 0 {
		return 1
	}
	const hidden = 1.5 // adjacent outliers hide each other
	lower, _ := slices.BinarySearch(l.outliers.heights, math.Abs(own-other)/2)
	rate := min(0.5, hidden*float64(len(l.outliers.heights)-lower)/float64(l.outliers.values))
	if rate == 0 {
		return 0
	}
	return mathx.BetaInc(rate, float64(apart), float64(len(short)-apart+1)) // the binomial tail
}
