package comparison

import (
	"slices"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
)

const (
	driftSeries  = 4   // the minimum number of series; if this many slow down together, they have a common cause
	driftRepeats = 3   // the minimum number of repeats per series
	driftFactor  = 1.2 // drift is reported if the fastest repeat is at least this many times as fast as the slowest
)

// drift warns of performance drift: all series were faster in one repeat of an experiment than
// in another. This can happen without visible CPU load or CPU steal.
func drift(w *Workload) []Caveat {
	type repeat struct {
		experiment int64
		number     int
	}
	relative := map[repeat][]float64{}
	series := map[int64]int{}
	rates, own := map[int64]runningMean{}, map[repeat]runningMean{}
	for _, s := range w.Series {
		clear(own) // each operation's throughput relative to its mean
		for _, op := range s.Operations {
			clear(rates)
			for _, r := range op.Rows {
				rates[r.Experiment] = rates[r.Experiment].with(r.Throughput)
			}
			for _, r := range op.Rows {
				if rate := rates[r.Experiment]; rate.n >= driftRepeats && rate.value() > 0 {
					at := repeat{r.Experiment, r.Repeat}
					own[at] = own[at].with(r.Throughput / rate.value())
				}
			}
		}
		counted := map[int64]bool{}
		for at, mean := range own {
			relative[at] = append(relative[at], mean.value())
			if !counted[at.experiment] {
				counted[at.experiment] = true
				series[at.experiment]++
			}
		}
	}
	maxDrift := 0.0
	repeats := map[int64][][]float64{} // relative throughputs by experiment, repeat and series
	for at, values := range relative {
		if len(values) >= driftSeries && len(values) == series[at.experiment] {
			repeats[at.experiment] = append(repeats[at.experiment], values)
		}
	}
	for _, of := range repeats {
		if len(of) < driftRepeats || !ranksAgree(of) {
			continue
		}
		var speeds []float64
		for _, values := range of {
			speeds = append(speeds, stats.Summarize(values).Value)
		}
		maxDrift = max(maxDrift, slices.Max(speeds)/slices.Min(speeds))
	}
	if maxDrift < driftFactor {
		return nil
	}
	return NewCaveat(warning.Drift.New(warning.Fraction(maxDrift-1)), Everything)
}

// ranksAgree reports whether the series rank the repeats more consistently than chance would, by
// Friedman's test (Journal of the American Statistical Association 32, 1937).
func ranksAgree(repeats [][]float64) bool {
	k, n := float64(len(repeats)), float64(len(repeats[0]))
	sorted := make([][]float64, len(repeats[0])) // by series
	for series := range sorted {
		for _, one := range repeats {
			sorted[series] = append(sorted[series], one[series])
		}
		slices.Sort(sorted[series])
	}
	apart := 0.0
	for _, one := range repeats {
		ranks := 0.0 // sum of zero-based ranks
		for series, value := range one {
			lower, _ := slices.BinarySearch(sorted[series], value)
			ranks += float64(lower)
		}
		off := ranks - n*(k-1)/2
		apart += off * off
	}
	return distuv.ChiSquared{K: k - 1}.Survival(12*apart/(n*k*(k+1))) <= Significance
}

type runningMean struct {
	sum float64
	n   int
}

func (m runningMean) with(v float64) runningMean { return runningMean{m.sum + v, m.n + 1} }
func (m runningMean) value() float64             { return m.sum / float64(m.n) }
