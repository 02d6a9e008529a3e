package engine

import (
	"math"
	"time"
)

// The steady-state test fits a line to the speeds of the latest windows. It is an
// equivalence test: the data must show that the slope is small. If the test accepted every
// slope that is not statistically significant, noise could hide a slow increase.
const (
	steadyGain   = 0.03 // the most that the line may rise, as a fraction of the mean
	steadyBound  = 0.10 // the limit for the rise plus one standard error
	steadyErr    = 0.20 // the largest standard error allowed; with more noise, a climb would soon pass the test by chance
	steadyDrop   = 0.20 // a significant fall by more than this fraction is a disturbance, which could mask a climb
	steadyPoints = 8    // minimum number of windows for fitting a line

	steadyShortfall = 0.05 // the fraction of its rate that an open loop may miss

	steadyWindow  = 250 * time.Millisecond
	steadyShort   = 16 // windows that are examined early in a warm-up
	steadyLong    = 60 // maximum number of windows examined, so that an early climb is eventually ignored
	finestWindow  = 10 * time.Millisecond
	steadyForgets = 3 // between steadyShort and steadyLong, the first third of the windows is ignored
)

// slope is a line fitted to the speeds of consecutive windows.
type slope struct {
	gain    float64 // from the first window to the last, as a fraction of the mean
	err     float64 // standard error of gain; infinite if too few windows have a speed
	windows int
}

// latestSlope fits a line to the end of a series. It skips windows without operations,
// whose speed is 0.
func latestSlope(speeds []float64) slope {
	n := min(max(len(speeds)-len(speeds)/steadyForgets, steadyShort), steadyLong, len(speeds))
	var count, sumX, sumY, sumXX, sumXY, sumYY float64
	for i, y := range speeds[len(speeds)-n:] {
		if x := float64(i) / float64(n); y > 0 {
			count, sumX, sumY = count+1, sumX+x, sumY+y
			sumXX, sumXY, sumYY = sumXX+x*x, sumXY+x*y, sumYY+y*y
		}
	}
	if count < steadyPoints {
		return slope{err: math.Inf(1), windows: n}
	}
	xx, xy, yy := sumXX-sumX*sumX/count, sumXY-sumX*sumY/count, sumYY-sumY*sumY/count
	residual, mean := max(yy-xy*xy/xx, 0)/(count-2), sumY/count
	return slope{gain: xy / xx / mean, err: math.Sqrt(residual/xx) / mean, windows: n}
}

// steady reports whether the series has stopped improving.
func (s slope) steady() bool {
	return s.err <= steadyErr && s.gain <= steadyGain && s.gain+s.err <= steadyBound && s.gain >= -max(steadyDrop, 2*s.err)
}

// significant reports whether the series has clearly risen or fallen.
func (s slope) significant() bool {
	return s.gain > max(steadyBound, 2*s.err) || s.gain < -max(steadyDrop, 2*s.err)
}
