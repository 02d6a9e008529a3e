package monitor

import (
	"math"
	"time"
)

// This file decides whether a phase was clearly still improving. Its round is then repeated, so the improvement must be
// large, lasting and far above the noise. Medians of windows ignore a single stall.

const (
	trendWindows = 20
	quarter      = trendWindows / 4
	// minWindowOps is the average number of operations that a window needs to show a speed.
	minWindowOps = 10
	// minGain is the least factor between the speeds of the first and the last quarter.
	minGain = 1.5
	// minDisturbedGain replaces minGain if the machine was disturbed, and no rival shows its speed.
	minDisturbedGain = 3
	// minGainInNoise is the least gain in standard deviations of a window. A factor of certainGain is beyond any noise.
	minGainInNoise = 3.5
	certainGain    = 5
	// minOrdered is the fraction of the pairs of an early and a late window in which the late one must be faster.
	minOrdered = 0.8
	// deviationPerMAD converts the median absolute deviation of a difference to the standard deviation of its terms.
	deviationPerMAD = 1.4826 / math.Sqrt2
)

// Improvement is a clear gain from the first quarter of a phase to the last.
type Improvement struct {
	Percent float64 // of the latency that fell, or 0 if throughput rose
	Factor  float64
}

// Improvement checks the latency of a timed phase, and its throughput if it is a closed loop. `rivals` has the trends of other
// clusters over the same time. A gain that they share is the machine's, and favours no side.
func (t *Trend) Improvement(closed bool, rivals ...*Trend) (found Improvement, isClear bool) {
	if t.took < minTrend || t.planned == 0 {
		return Improvement{}, false
	}
	if gain, isClear := t.clearGain((*Trend).latencySpeeds, rivals); isClear {
		return Improvement{Percent: t.latency.Percent, Factor: math.Exp(gain)}, true
	}
	if gain, isClear := t.clearGain((*Trend).throughputSpeeds, rivals); isClear && closed {
		return Improvement{Factor: math.Exp(gain)}, true
	}
	return Improvement{}, false
}

// clearGain returns the logarithm of the phase's gain in speed, and reports whether the gain is clear.
func (t *Trend) clearGain(speedsOf func(*Trend) speeds, rivals []*Trend) (gain float64, isClear bool) {
	own := speedsOf(t)
	if own == nil {
		return 0, false
	}
	var gains []float64
	for _, rival := range rivals {
		if s := speedsOf(rival); s != nil {
			gains = append(gains, s.gain())
		}
	}
	needed := math.Log(minGain)
	if len(gains) > 0 {
		needed += max(median(gains), 0)
	} else if t.Disturbed {
		needed = math.Log(minDisturbedGain)
	}
	gain = own.gain()
	aboveNoise := gain >= min(minGainInNoise*own.noise(), math.Log(certainGain))
	return gain, gain >= needed && aboveNoise && own.ordered() >= minOrdered
}

// speeds has the logarithm of a speed in each window of a phase. It is nil if the phase has too few operations.
type speeds []float64

func (t *Trend) throughputSpeeds() speeds {
	if t.rate(0, t.took)*t.took.Seconds() < trendWindows*minWindowOps {
		return nil
	}
	width := t.took / trendWindows
	s := speeds(t.rates(trendWindows))
	for i, rate := range s {
		s[i] = math.Log(max(rate, 1/width.Seconds())) // a stalled window counts as one operation
	}
	return s
}

func (t *Trend) latencySpeeds() speeds {
	s := make(speeds, trendWindows)
	var ops int64
	for i := range s {
		h := &t.histograms[i]
		ops += h.N()
		latency := time.Duration(h.Percentile(t.latency.Percent))
		if h.N() == 0 { // a closed loop starts nothing during a stall
			latency = t.planned
		}
		s[i] = -math.Log(float64(max(latency, 1)))
	}
	if ops < trendWindows*minWindowOps {
		return nil
	}
	return s
}

func (s speeds) gain() float64 { return median(s[trendWindows-quarter:]) - median(s[:quarter]) }

// noise estimates the standard deviation of a window, apart from any trend. It skips neighbours, which are too much alike.
func (s speeds) noise() float64 {
	changes := make([]float64, len(s)-2)
	for i := range changes {
		changes[i] = s[i+2] - s[i]
	}
	typical := median(changes)
	for i, change := range changes {
		changes[i] = math.Abs(change - typical)
	}
	return deviationPerMAD * median(changes)
}

// ordered returns the fraction of the pairs of a window in the first quarter and one in the second half in which the later is faster.
func (s speeds) ordered() float64 {
	first, second := s[:quarter], s[trendWindows/2:]
	faster := 0
	for _, early := range first {
		for _, late := range second {
			if late > early {
				faster++
			}
		}
	}
	return float64(faster) / float64(len(first)*len(second))
}
