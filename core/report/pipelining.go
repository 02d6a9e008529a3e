package report

import (
	"fmt"
	"io"

	"github.com/benchctl/benchctl/core/comparison"
)

// pipelined explains the thread count of a workload whose threads share sessions.
func pipelined(l *comparison.Workload) string {
	return "Requests are pipelined: " + l.Pipelining + ". Threads count requests in flight, not sessions."
}

// printPipelining prints that explanation and an empty line, if threads share sessions.
func printPipelining(w io.Writer, l *comparison.Workload) {
	if l.Pipelining != "" {
		fmt.Fprintf(w, "%s\n\n", pipelined(l))
	}
}
