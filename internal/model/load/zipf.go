package load

import (
	"math"
	"math/rand/v2"
)

// zipf draws ranks from 1 to n, where rank k has a probability proportional to k^-s. The
// exponent s may be any positive number, and n may change between draws.
//
// The method is rejection-inversion. It inverts the integral of the density x^-s instead
// of the sum of the probabilities, and rejects the draws that fall in the excess area. See
// W. Hörmann and G. Derflinger, "Rejection-inversion to generate variates from monotone
// discrete distributions", ACM Transactions on Modeling and Computer Simulation 6 (1996),
// 169–184.
type zipf struct {
	s       float64
	top     float64 // the integral where rank 1 begins
	accepts float64 // rank k is accepted without the full test if k-x is at most this
	n       int64
	bottom  float64 // the integral where rank n ends
}

func newZipf(s float64) zipf {
	z := zipf{s: s}
	z.top = z.integral(1.5) - 1
	z.accepts = 2 - z.inverse(z.integral(2.5)-z.density(2))
	return z
}

func (z *zipf) draw(random *rand.Rand, n int64) int64 {
	if n != z.n {
		z.n, z.bottom = n, z.integral(float64(n)+0.5)
	}
	for {
		u := z.bottom + random.Float64()*(z.top-z.bottom)
		x := z.inverse(u)
		k := min(max(math.Floor(x+0.5), 1), float64(n))
		if k-x <= z.accepts || u >= z.integral(k+0.5)-z.density(k) {
			return int64(k)
		}
	}
}

func (z *zipf) density(x float64) float64 { return math.Exp(-z.s * math.Log(x)) }

// integral returns the integral of the density from 1 to x: (x^(1-s) - 1) / (1-s), or log
// x if s is 1. The formula used avoids cancellation when s is near 1.
func (z *zipf) integral(x float64) float64 {
	l := math.Log(x)
	t := (1 - z.s) * l
	if math.Abs(t) < 1e-8 {
		return l * (1 + t/2)
	}
	return l * math.Expm1(t) / t
}

func (z *zipf) inverse(u float64) float64 {
	t := max((1-z.s)*u, -1) // t is below -1 only through rounding
	if math.Abs(t) < 1e-8 {
		return math.Exp(u * (1 - t/2))
	}
	return math.Exp(u * math.Log1p(t) / t)
}

// scrambledRanks is the number of ranks that YCSB draws from, whatever the number of keys.
const scrambledRanks = 10_000_000_000

// scrambled draws a position below n as YCSB's ScrambledZipfianGenerator does: it hashes a
// rank with FNV-1a. Many ranks fall on each position, which flattens the distribution.
func (z *zipf) scrambled(random *rand.Rand, n int64) int64 {
	rank := uint64(z.draw(random, scrambledRanks) - 1)
	hash := uint64(0xcbf29ce484222325)
	for range 8 {
		hash = (hash ^ rank&0xff) * 0x100000001b3
		rank >>= 8
	}
	if hash > math.MaxInt64 { // YCSB takes the absolute value of a signed hash
		hash = -hash
	}
	return int64(hash % uint64(n))
}
