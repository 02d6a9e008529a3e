// Package scorecard arranges runs in a matrix of stores and workloads. It chooses the columns and the setting
// at which each workload is shown, ranks the measured cells, and adds rows for the stores' features and
// guarantees. Start at [Of].
//
// All cells of a row have the same threads and parameters, so that they can be compared. Latency and
// resource usage come from a workload with a fixed rate if there is one, so that the load is equal.
package scorecard
