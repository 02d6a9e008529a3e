// Package stats analyses repeated measurements: medians with confidence intervals,
// hypothesis tests, power analysis and change point detection. It works on plain numbers.
//
// Each run gives one value, because the operations within a run are not independent. The runs of
// one repeat, a block, are measured close together and in random order. With four blocks, that order
// puts the same side first every time in one experiment of eight, so a strong drift can look like a
// difference. All p-values are two-sided.
//
// Each method is described, with its source, where it is implemented:
//
//   - [Summarize] estimates a median, and [Compare] a difference.
//   - [Adjust] and [FamilyLevel] correct for many comparisons. A workload has one family of tests
//     for its primary metric, and one for all other metrics.
//   - [Looks] and [LevelPerLookFrom] correct for stopping early, and [LevelAfter] for adding repeats.
//     Medians are never corrected for either, so their intervals can be too narrow.
//   - [DetectableInBlocks] gives the minimum detectable effect. It assumes normal noise, so outliers
//     lower the actual power. A [Spread] from six repeats may be off by a third.
//   - [SegmentTogether] finds change points, and [Settle] the end of a warm-up.
//   - [FalseAlarms] is an A/A test.
//
// STATS_TEST_LONG=1 enables the long simulations of the error rates. docs/guides/trust.md says how
// to read a verdict.
package stats
