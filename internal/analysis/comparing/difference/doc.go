// Package difference divides the runs of a comparison into sides, and tests how each side differs from the baseline.
// A side is a group of runs that is compared with other groups. The first side is the baseline.
//
// Start with [Criteria.Split], which forms the sides with [By] and tests them with [Criteria.Judge]. The result has one
// [Differences] for each workload. That has a [Table] for each metric, whose rows have a [Cell] for each side.
// [Compared] is a cell together with its table and row.
//
// The package also applies thresholds to cells ([ThresholdTest]), from which package gate draws its result. It
// decides when an experiment has enough repeats ([Deciding]), and foresees whether planned runs will be like for
// like ([ForeseeComparability]).
package difference
