// Package summary draws the conclusion about one workload. It ranks the sides, compares stores setup by setup,
// picks the concerns and warnings that qualify the headline, and advises what to measure next.
//
// Start at [Of] or [OfDifferences], which return a [Summary]. Package difference supplies the statistical tests,
// and package finding writes the sentences.
package summary
