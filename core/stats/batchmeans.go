package stats

import (
	"math"

	moremath "github.com/aclements/go-moremath/stats"
)

// fewestBatches is the minimum number of batches for a confidence interval.
const fewestBatches = 4

// BatchMeans returns the mean of a time series from one run, with a confidence interval by
// the method of batch means. Neighbouring values are correlated, but the means of longer
// batches are nearly independent. The number of batches, reported as N, is the square root
// of the number of values (Flegal and Jones 2010). The interval is Student's t-interval of
// the batch means, and needs at least 16 values.
//
// Deprecated: benchctl does not print this interval. It omits the variation between runs,
// and is therefore too narrow for comparing them. Use Summarize on one value per run.
func BatchMeans(series []float64) Estimate {
	batches := int(math.Sqrt(float64(len(series))))
	if batches == 0 {
		return Estimate{}
	}
	means := make([]float64, batches)
	for i := range means {
		means[i] = moremath.Mean(series[i*len(series)/batches : (i+1)*len(series)/batches])
	}
	e := Estimate{Value: moremath.Mean(series), Low: math.Inf(-1), High: math.Inf(1), N: batches}
	if batches >= fewestBatches {
		half := student(float64(batches-1), (1+Confidence)/2) * moremath.StdDev(means) / math.Sqrt(float64(batches))
		e.Low, e.High = e.Value-half, e.Value+half
	}
	return e
}
