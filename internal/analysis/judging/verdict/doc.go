// Package verdict concludes from gates, targets and searches. A [Verdict] has the status from which the exit
// code follows, a headline, and the findings, obstacles and remedies that explain it.
//
// Start at [Judgement.Verdict] for thresholds and targets, at [OfSizing] for a sizing experiment, and at
// [OfCapacities] for capacity searches.
package verdict
