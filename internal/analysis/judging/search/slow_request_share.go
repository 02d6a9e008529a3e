package search

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// This file locates a percentile relative to its limit. "p99 < 50 ms" holds if at most 1 % of the
// requests are slow, that is, take 50 ms or more. Slow requests come in bursts, so they are counted in
// blocks of time, and deployments differ, so they must agree.

// The one-sided error rates of the bounds. [Tail.layeredBounds] assumes that all layers err together, so
// its upper bound can have a higher rate. Its lower bound has not, because a stall that spans two blocks
// counts as two pieces of evidence against the store.
const (
	requestError    = 0.05
	upperLayerError = 0.1
	lowerLayerError = 0.025
)

// Tail holds the blocks of one or more deployments.
type Tail []ramp.Block

// Total adds up the blocks.
func (t Tail) Total() (total ramp.Block) {
	for _, b := range t {
		total.Requests += b.Requests
		total.Slow += b.Slow
	}
	return total
}

// Share returns the fraction of slow requests, or NaN if there was no request.
func (t Tail) Share() float64 {
	total := t.Total()
	return float64(total.Slow) / float64(total.Requests)
}

// Bounds returns a confidence interval of the share. It is never narrower than for independent
// requests, and a further slow request never lowers a bound.
func (t Tail) Bounds() (low, high float64) {
	total := t.Total()
	if total.Requests == 0 {
		return 0, 1
	}
	low = minProbability(total.Slow, total.Requests, requestError)
	high = maxProbability(total.Slow, total.Requests, requestError)
	lowCount, highCount := t.layeredBounds()
	perBlock := float64(total.Requests) / float64(len(t))
	return min(low, lowCount/perBlock), min(max(high, highCount/perBlock), 1)
}

// layeredBounds bounds the mean number of slow requests in a block. That mean is the sum, over all n,
// of the probability that a block has at least n, and each of these layers has a binomial interval.
// With a t-interval, one long stall would widen the interval enough to excuse a store that is always slow.
// Neither allows for a stall that is longer than any that was seen.
func (t Tail) layeredBounds() (low, high float64) {
	counts := make([]int64, len(t))
	for i, b := range t {
		counts[i] = b.Slow
	}
	slices.Sort(counts)
	var below int64
	for i, n := range counts {
		if n == below {
			continue
		}
		reaching := int64(len(t) - i)
		low += float64(n-below) * minProbability(reaching, int64(len(t)), lowerLayerError)
		high += float64(n-below) * maxProbability(reaching, int64(len(t)), upperLayerError)
		below = n
	}
	return low, high
}

// minProbability returns the lower Clopper–Pearson bound for k of n trials.
func minProbability(k, n int64, errorRate float64) float64 {
	if k == 0 {
		return 0
	}
	return mathext.InvRegIncBeta(float64(k), float64(n-k+1), errorRate)
}

// maxProbability returns the upper bound.
func maxProbability(k, n int64, errorRate float64) float64 {
	return 1 - minProbability(n-k, n, errorRate)
}

// FewestRequests returns the number of requests below which a limit cannot be met, even if none is slow.
func FewestRequests(allowed float64) int64 {
	return int64(math.Ceil(math.Log(requestError) / math.Log1p(-allowed)))
}

// Locate compares the slow requests of some deployments with the allowed fraction. The interval of all
// blocks decides, if most deployments are on its side. A deployment that is clearly beyond the limit by
// itself rules out a pass.
func Locate(deployments []Tail, allowed float64) judge.Position {
	var within, beyond int
	refuted := false
	for _, own := range deployments {
		if own.Share() <= allowed {
			within++
		} else if own.Share() > allowed {
			beyond++
			low, _ := own.Bounds()
			refuted = refuted || low > allowed
		}
	}
	low, high := slices.Concat(deployments...).Bounds()
	switch {
	case within+beyond == 0:
		return judge.Unknown
	case low > allowed && IsMost(beyond, len(deployments)):
		return judge.Beyond
	case high <= allowed && IsMost(within, len(deployments)) && !refuted:
		return judge.Within
	}
	return judge.Across
}

// IsMost reports whether some runs are more than half of all.
func IsMost(some, all int) bool { return 2*some > all }

// Confirms reports whether some runs are enough to decide a step without its other runs.
func Confirms(some, all int) bool { return some >= min(ramp.ConfirmingRuns, all) }
