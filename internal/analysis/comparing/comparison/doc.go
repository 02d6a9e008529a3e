// Package comparison aggregates runs into a [Comparison], which is computed once and shared by all tables,
// charts, pages and JSON documents. It holds the series with their estimates, the stores' guarantees,
// verification results, machines and caveats, but no conclusions.
//
// Start with [Aggregate]. Its input is a [Measured], which package reader fills from a [Source]. The result has one
// [Workload] for each version of a workload, and that has one [Series] for each combination of settings. A [Part] is
// one operation in one measured phase, and a [Row] is the result of one [ComparedRun] for one part. A [RunMetric] computes
// a value from a row, and a [Caveat] is a warning together with the results that it affects.
//
// Only complete runs and their measured phases are compared, and results of different workloads
// are never pooled. Package difference tests how groups of runs differ.
package comparison
