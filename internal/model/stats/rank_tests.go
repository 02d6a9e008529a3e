package stats

import (
	"math"
	"slices"

	moremath "github.com/aclements/go-moremath/stats"
	"golang.org/x/perf/benchmath"
)

// exactRanks is the largest sample for which the tests' null distributions are computed
// exactly. Larger samples use the normal approximation.
const exactRanks = 50

// signedRank returns the two-sided p-value of the signed-rank test (Wilcoxon 1945), whose
// null hypothesis is that the shifts are symmetric about zero. Ties get their mean rank,
// and zeros are ranked but have no sign (Pratt 1959). Up to 50 ranks it uses the exact
// distribution for these ranks, and beyond that the normal approximation with a continuity
// correction.
func signedRank(shifts []float64) float64 {
	ranks, up := signedRanks(shifts)
	total, squares := 0, 0.0
	for _, r := range ranks {
		total += r
		squares += float64(r) * float64(r)
	}
	smaller := min(up, total-up)
	switch {
	case len(ranks) == 0:
		return 1
	case len(ranks) > exactRanks:
		return normalP(float64(total)/2-float64(smaller)-1, math.Sqrt(squares/4))
	default:
		return exactP(ranks)[smaller]
	}
}

// exactP returns the two-sided p-value of each rank sum up to half the total.
func exactP(ranks []int) []float64 {
	chances := signedSums(ranks)
	p, below := make([]float64, len(chances)/2+1), 0.0
	for sum := range p {
		below += chances[sum]
		p[sum] = min(1, 2*below)
	}
	return p
}

// normalP returns the two-sided p-value of a normal statistic that lies at the distance
// `off` from its mean.
func normalP(off, deviation float64) float64 {
	return math.Erfc(max(0, off) / deviation / math.Sqrt2)
}

// signedRanks returns the ranks of the non-zero shifts and the rank sum of the positive
// ones. Ranks are doubled so that tied ranks stay integers.
func signedRanks(shifts []float64) (ranks []int, up int) {
	bySize := sortedBySize(shifts)
	ranks = make([]int, 0, len(shifts))
	for first := 0; first < len(bySize); {
		next := first
		for next < len(bySize) && math.Abs(bySize[next]) == math.Abs(bySize[first]) {
			next++
		}
		for _, shift := range bySize[first:next] {
			twice := first + 1 + next
			if shift != 0 {
				ranks = append(ranks, twice)
			}
			if shift > 0 {
				up += twice
			}
		}
		first = next
	}
	return ranks, up
}

// sortedBySize returns the values in the order of their absolute values.
func sortedBySize(values []float64) []float64 {
	if !slices.IsSorted(values) {
		values = slices.Sorted(slices.Values(values))
	}
	bySize := make([]float64, len(values))
	low := 0
	high := len(values) - 1
	for i := len(values) - 1; i >= 0; i-- { // the largest remaining value is at one of the ends
		if math.Abs(values[low]) > math.Abs(values[high]) {
			bySize[i], low = values[low], low+1
		} else {
			bySize[i], high = values[high], high-1
		}
	}
	return bySize
}

// signedSums returns the probability of each rank sum if every rank is included with
// probability 1/2.
func signedSums(ranks []int) []float64 {
	chances, top := []float64{1}, 0
	for _, r := range ranks {
		top += r
		next := make([]float64, top+1)
		for sum, chance := range chances {
			next[sum] += chance / 2
			next[sum+r] += chance / 2
		}
		chances = next
	}
	return chances
}

// signedRankCut returns how many of the smallest Walsh averages of n shifts fall below a
// confidence interval with the given tail probability. It is negative if no such interval
// exists (Tukey 1949; Hollander and Wolfe 1999, 3.3).
func signedRankCut(n int, tail float64) int {
	count := float64(n)
	if n > exactRanks {
		return normalCut(count*(count+1)/4, math.Sqrt(count*(count+1)*(2*count+1)/24), tail)
	}
	ranks := make([]int, n)
	for i := range ranks {
		ranks[i] = i + 1
	}
	below := 0.0
	for sum, chance := range signedSums(ranks) {
		below += chance
		if below > tail {
			return sum - 1
		}
	}
	return -1
}

// rankSum returns the two-sided p-value of the rank-sum test (Mann and Whitney 1947). It
// uses benchstat's implementation, except for groups of unequal size with ties, where
// benchstat's result is wrong and can be 0.
func rankSum(a, b []float64) float64 {
	if len(a) != len(b) && max(len(a), len(b)) <= exactTies && tied(a, b) {
		return tiedRankSum(a, b)
	}
	sample := func(values []float64) *benchmath.Sample {
		return benchmath.NewSample(slices.Clone(values), &benchmath.DefaultThresholds)
	}
	return benchmath.AssumeNothing.Compare(sample(a), sample(b)).P
}

// exactTies is the largest group size for which benchstat uses the exact distribution when
// there are ties.
const exactTies = 25

func tied(a, b []float64) bool {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return len(slices.Compact(all)) < len(a)+len(b)
}

// tiedRankSum returns the exact two-sided p-value. Of all the ways to draw group a from
// the pooled values, it counts those whose rank sum is at least as extreme as the observed
// sum. Ties get their mean rank.
func tiedRankSum(a, b []float64) float64 {
	all := slices.Concat(a, b)
	slices.Sort(all)
	twice := map[float64]int{} // ranks are doubled to keep them integers
	var ranks []int
	for first, next := 0, 0; first < len(all); first = next {
		for next < len(all) && all[next] == all[first] {
			next++
		}
		twice[all[first]] = first + 1 + next
		ranks = append(ranks, slices.Repeat([]int{first + 1 + next}, next-first)...)
	}
	sum := 0
	below := 0.0
	above := 0.0
	of := 0.0
	for _, v := range a {
		sum += twice[v]
	}
	for s, n := range countRankSums(ranks, len(a)) {
		of += n
		if s <= sum {
			below += n
		}
		if s >= sum {
			above += n
		}
	}
	return min(1, 2*min(below, above)/of)
}

// countRankSums returns the number of ways to draw n of the ascending ranks, indexed by their sum.
func countRankSums(ranks []int, n int) []float64 {
	first := make([]int, len(ranks)+1) // the sums of the first ranks
	for i, rank := range ranks {
		first[i+1] = first[i] + rank
	}
	largest := func(drawn, among int) int { return first[among] - first[among-drawn] }
	ways := make([][]float64, n+1) // indexed by the number of ranks drawn and their sum
	for drawn := range ways {
		ways[drawn] = make([]float64, largest(drawn, len(ranks))+1)
	}
	ways[0][0] = 1
	for i, rank := range ranks {
		// Only the draws that can still reach n ranks count, and only the sums that they can have.
		fewest := max(0, n-(len(ranks)-i))
		for drawn := min(i, n-1); drawn >= fewest; drawn-- {
			with := ways[drawn+1][first[drawn]+rank:]
			for offset, count := range ways[drawn][first[drawn] : largest(drawn, i)+1] {
				with[offset] += count
			}
		}
	}
	return ways[n]
}

// minRankSum returns the smallest possible p-value of the rank-sum test: 2 / C(a+b, a).
func minRankSum(a, b int) float64 {
	p := 2.0
	for i := 1; i <= min(a, b); i++ {
		p *= float64(i) / float64(max(a, b)+i)
	}
	return p
}

// rankSumCut is like signedRankCut for the pairwise differences between two groups (Moses
// 1953; Hollander and Wolfe 1999, 4.3).
func rankSumCut(a, b int, tail float64) int {
	m, n := float64(a), float64(b)
	cut := normalCut(m*n/2, math.Sqrt(m*n*(m+n+1)/12), tail)
	if max(a, b) > exactRanks {
		return cut
	}
	exact := moremath.UDist{N1: a, N2: b}
	for cut >= 0 && exact.CDF(float64(cut)) > tail {
		cut--
	}
	for exact.CDF(float64(cut+1)) <= tail {
		cut++
	}
	return cut
}

// normalCut returns the largest integer whose lower tail probability under a normal
// distribution is at most `tail`, with a continuity correction.
func normalCut(mean, deviation, tail float64) int {
	return max(-1, int(math.Floor(mean+deviation*moremath.StdNormal.InvCDF(tail)-0.5)))
}
