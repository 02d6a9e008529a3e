package nextcommand

import "github.com/benchctl/benchctl/internal/text/escape"

// Explain returns the command line that explains how the selected runs differ from a baseline
// in a metric.
func Explain(key, baseline, selection, metric string) string {
	return "benchctl compare --explain --by " + escape.Shell(key) + " --vs " + escape.Shell(baseline) + " " + escape.Shell(selection) +
		" --metric " + escape.Shell(metric)
}
