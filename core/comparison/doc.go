// Package comparison aggregates selected runs into a Comparison, which is computed once and
// shared by all tables, charts, pages and JSON documents. It holds the series with their
// estimates, the stores' guarantees, verification results, machines and caveats.
//
// A side is a group of runs that is compared with other groups. The first side is the baseline.
// A part is one operation in one measured phase.
//
// Only complete runs and their measured phases are compared, and results of different workloads
// are never pooled.
//
// # Map of the files
//
// Reading: read.go finds the selected runs and reads them into a [Measured]. design.go adds what their
// plans mean for the statistics, such as early stopping.
//
// Aggregating: aggregate.go groups the runs into the types of comparison.go, workload.go, series.go and
// row.go. basis.go and subset.go choose among several experiments.
//
// Comparing: sides.go and contrast.go form the sides, difference.go computes their [Differences], and
// judge.go tests them. sequential.go, adaptivegate.go and extension.go allow for interim analyses.
//
// Warning: caveat.go has the type, and warnings.go, runwarnings.go and sidewarnings.go collect the caveats.
//
// Concluding: summary.go and conclusion.go turn the rankings of ranking.go, bysetup.go and matrix.go
// into a [Summary]. The files scorecard*.go rank stores across workloads.
//
// Judging: gate.go checks thresholds, target*.go absolute targets, and history*.go changes over time.
// capacity*.go and sizing*.go judge the steps of a search. finalverdict.go has their [FinalVerdict].
package comparison
