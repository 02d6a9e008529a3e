package nextcommand

import (
	"strconv"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// LookClosely returns the command line that shows all tables and notes of an experiment.
func LookClosely(experiment int64) string { return Look([]int64{experiment}) + " --notes" }

// Look returns the command line that shows the results of one experiment, or lists several.
func Look(experiments []int64) string {
	if len(experiments) == 1 {
		return "benchctl report experiment:" + strconv.FormatInt(experiments[0], 10)
	}
	return "benchctl experiments"
}

// MetricFlag returns the flag that names a metric, after a space. It returns "" for no metric.
func MetricFlag(metric string) string {
	if metric == "" {
		return ""
	}
	return " --metric " + metric
}

// OverFlag is like [MetricFlag], for the axis of a sweep.
func OverFlag(key string) string {
	if key == "" {
		return ""
	}
	return " --over " + escape.Shell(key)
}
