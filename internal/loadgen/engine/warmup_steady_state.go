package engine

import (
	"math"
	"time"
)

// The steady-state test fits a line to the speeds of the latest windows. The data must show
// that the slope is small: if the test accepted every slope that is not statistically
// significant, noise could hide a slow increase.
//
// The test is repeated after every window, so it is a sequential probability ratio test (Wald
// 1945) of a constant speed against the slowest climb to detect. That climb grows with the noise,
// so that a noisy store does not wait much longer than a quiet one.
const (
	steadyClimb      = 0.001 // the slowest climb to detect, per window, as a fraction of the mean
	steadyNoisyClimb = 0.04  // the same, as a fraction of the noise; the larger of the two applies
	steadyEvidence   = 2.0   // the logarithm of the likelihood ratio that ends the warm-up

	steadyGain   = 0.03 // the most that the line may rise, as a fraction of the mean
	steadyDrop   = 0.20 // a larger fall is a disturbance, which could mask a climb
	steadyErr    = 0.20 // the largest standard error allowed; with more noise, a climb would soon pass the test by chance
	steadyBound  = 0.10 // the limit for the change and for its standard error, if the speed is to be called steady
	steadyPoints = 8    // minimum number of windows for fitting a line

	steadyShortfall = 0.05 // the fraction of its rate that an open loop may miss
	steadyPatience  = 3    // multiples of its minimum for which a brief open loop waits for precise data

	steadyWindow  = 250 * time.Millisecond
	steadyFewest  = 16 // windows in a warm-up's minimum duration, unless they would be too short or too long
	steadyShort   = 32 // windows that are examined early in a warm-up
	steadyLong    = 60 // maximum number of windows examined, so that an early climb is eventually ignored
	finestWindow  = 10 * time.Millisecond
	steadyForgets = 3 // between steadyShort and steadyLong, the first third of the windows is ignored
)

// slope is a line fitted to the speeds of consecutive windows.
type slope struct {
	gain    float64 // from the first window to the last, as a fraction of the mean
	err     float64 // standard error of gain; infinite if too few windows have a speed
	noise   float64 // standard deviation around the line, as a fraction of the mean
	windows int
}

// latestSlope fits a line to the end of a series.
func latestSlope(speeds []float64) slope {
	n := min(max(len(speeds)-len(speeds)/steadyForgets, steadyShort), steadyLong, len(speeds))
	s, mean := fitLine(speeds[len(speeds)-n:], func(speed float64) float64 { return speed })
	return slope{gain: s.gain / mean, err: s.err / mean, noise: s.noise / mean, windows: n}
}

// relativeChange returns the trend of a series as a fraction of its starting speed, and the standard error. It fits the
// logarithms, so the change is always above -1. A slope's gain is not, because it is relative to the mean.
func relativeChange(speeds []float64) (change, err float64) {
	s, _ := fitLine(speeds, math.Log)
	ratio := math.Exp(s.gain)
	return ratio - 1, ratio * s.err
}

// fitLine fits a line to the scaled speeds, and returns it in their unit. It skips windows without operations, whose speed is 0.
func fitLine(speeds []float64, scale func(float64) float64) (_ slope, mean float64) {
	var count, sumX, sumY, sumXX, sumXY, sumYY float64
	for i, speed := range speeds {
		if speed > 0 {
			x, y := float64(i)/float64(len(speeds)), scale(speed)
			count++
			sumX += x
			sumY += y
			sumXX += x * x
			sumXY += x * y
			sumYY += y * y
		}
	}
	if count < steadyPoints {
		return slope{err: math.Inf(1)}, 1
	}
	xx := sumXX - sumX*sumX/count
	xy := sumXY - sumX*sumY/count
	yy := sumYY - sumY*sumY/count
	residual := max(yy-xy*xy/xx, 0) / (count - 2)
	return slope{gain: xy / xx, err: math.Sqrt(residual / xx), noise: math.Sqrt(residual)}, sumY / count
}

// levelled reports whether the series has stopped improving.
func (s slope) levelled() bool {
	climb := max(steadyClimb, steadyNoisyClimb*s.noise) * float64(s.windows)
	flat := -steadyDrop <= s.gain && s.gain <= steadyGain
	// The log-likelihood ratio of a constant speed against that climb is the left side divided by err².
	rulesOutClimb := climb*(climb/2-s.gain) >= steadyEvidence*s.err*s.err
	return s.err <= steadyErr && flat && rulesOutClimb
}

// constant reports whether the change is both small and precisely known.
func (s slope) constant() bool { return math.Abs(s.gain) <= steadyBound && s.err <= steadyBound }

// significant reports whether the series has clearly risen or fallen.
func (s slope) significant() bool {
	return s.gain > max(steadyBound, 2*s.err) || s.gain < -max(steadyDrop, 2*s.err)
}

// trendless reports whether the series is precise enough to show a steep trend, and has none. Unlike
// [slope.levelled], it does not rule out a slow climb.
func (s slope) trendless() bool { return s.err <= steadyErr && !s.significant() }

// showsNoTrend reports whether a brief warm-up may end. The few requests of an open loop may never be
// precise enough for that, so after some time it is enough that the store keeps up and has no clear trend.
func (w *warmUp) showsNoTrend() bool {
	outwaited := w.open && w.judged() >= steadyPatience*w.Min && w.sustained()
	return w.slope.trendless() || outwaited && !w.slope.significant()
}

// examined returns the speeds that can show a trend. A brief warm-up forgets its start sooner.
func (w *warmUp) examined(speeds []float64) []float64 {
	if !w.Brief {
		return speeds
	}
	n := max(len(speeds)/steadyForgets, steadyFewest)
	return speeds[max(len(speeds)-n, 0):]
}

// sustained reports whether an open loop has achieved its rate. That requires few failed
// operations, and a mean start delay of the latest operations that is small compared with
// the warm-up's duration.
func (w *warmUp) sustained() bool {
	var ops, delay int64
	for _, recent := range w.windows[min(max(len(w.speeds)-steadyPoints, 0), len(w.windows)):] {
		ops += recent.ops
		delay += recent.delay
	}
	return ops > 0 && float64(delay/ops) <= steadyShortfall*float64(w.judged()) && float64(w.failed) <= steadyShortfall*float64(w.succeeded)
}
