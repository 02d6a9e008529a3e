package stats

// The minimum numbers of blocks for the paired t-test and for the signed-rank test. Below
// [fewestRanked], the signed-rank test is too coarse: with six blocks its interval is the
// whole range of the ratios, and its p-value is never below 0.031.
const (
	FewestPaired = 4 // also the fewest with which [CompareAt] can give a verdict
	fewestRanked = 12
)

// The minimum number of blocks, or of values per group, with which a rank test can reach p
// ≤ 0.05. Unequal groups of 3 and 5, or 2 and 8, also suffice.
const (
	FewestBlocks = 6
	FewestEach   = 4
)

// Enough is the number of repeats needed for a confidence interval at the level
// [Confidence]. With exactly [Fewest] repeats, the interval is the range of the values.
// That interval has a lower confidence level, [RangeConfidence], and is shown with a
// warning. With fewer repeats there is no interval.
const (
	Enough = 6
	Fewest = 5
)
