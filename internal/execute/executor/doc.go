// Package executor executes the runs of a plan. For each run it deploys the store, executes the load,
// injects its faults, checks the store's guarantees and archives the results. It uses plugins and the
// archive only through the interfaces in plugin.go and archive.go, and reports to an [Observer].
//
// Start at [Executor.Execute], which returns an [Outcome]. A scheduler chooses the next round. Each of its
// runs is prepared in run_prepare.go and executed in run.go, and run_sink.go receives the output of its
// load. The files paired_*.go let the sides of a round take turns, and measure_*.go archive metrics, most
// of them from the meters of package monitor.
package executor
