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
// A file's name begins with its topic:
//
//   - read*: finding the selected runs, and reading them into a [Measured]
//   - aggregate*: grouping runs into the types of comparison.go, workload*, series* and row*
//   - runchoice*: which runs a conclusion uses if there are several experiments
//   - metric*: the metrics by which sides are compared
//   - fault*: the impact of faults, such as outages
//   - ratesearch*: the results of a search for the highest rate
//   - samples*: timelines, distributions and per-thread results
//   - sides*, difference*: forming the sides, and their [difference.Differences]
//   - stats*: significance tests, interim analyses and power analysis
//   - likeforlike*, guarantees_contradicted.go: whether results are like for like
//   - conditions*: the machines and setups behind a result
//   - warning*: the type [Caveat], and the caveats that are computed from results
//   - bottleneck*, difference/explain_cases.go: what limited a result, and the evidence for a difference
//   - ranking*, matrix*: ordering the stores within and across setups
//   - summary*: the conclusion about one workload, a [summary.Summary]
//   - scorecard*, reviewtypes.go: ranking stores across workloads
//   - gate*, bisectable.go: thresholds on differences, and the regressions that can be bisected
//   - target*: absolute targets
//   - history*: changes over time
//   - capacity*, sizing*: judging the steps of a search
//   - verdict*: the [verdict.Verdict] of gates, targets, histories and searches
package comparison
