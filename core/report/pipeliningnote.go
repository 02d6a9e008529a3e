package report

import "github.com/benchctl/benchctl/core/comparison"

// pipeliningNote explains the thread count of a workload whose threads share sessions. It is ""
// for other workloads.
func pipeliningNote(l *comparison.Workload) string {
	if l.Pipelining == "" {
		return ""
	}
	return "Requests are pipelined: " + l.Pipelining + ". Threads count requests in flight, not sessions."
}
