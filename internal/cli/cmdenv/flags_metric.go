package cmdenv

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
)

// MetricFlag adds --metric. The flag's help text begins with `verb`.
func MetricFlag(cmd *cobra.Command, metrics *[]string, verb string) {
	cmd.Flags().StringSliceVar(metrics, "metric", nil, verb+" these `METRICS`, such as p95,error-rate (see benchctl compare --help)")
}

// ParseMetrics checks the values of --metric, and resolves aliases.
func ParseMetrics(words []string) ([]string, error) {
	names, err := comparison.ParseMetrics(strings.Join(words, ","))
	if err != nil {
		return nil, Usagef("--metric: %v", err)
	}
	return names, nil
}

// MetricsHelp lists the metrics, one per line. Those of the service time share a line, because they mirror those of latency.
func MetricsHelp() string {
	var lines []string
	for _, m := range comparison.Metrics() {
		if !strings.HasPrefix(m.Name, "service-") {
			lines = append(lines, fmt.Sprintf("  %-14s %s", m.Name, m.Help))
		}
	}
	lines = append(lines, "  service-p99    and so on: the statistics of latency, for the service time")
	lines = append(lines, "  allocations    and other server metrics: see docs/reference/metrics.md")
	return strings.Join(lines, "\n")
}

// MetricNames lists the metrics for completion.
func MetricNames() []string {
	names := comparison.MetricNames()
	for _, m := range comparison.ServerMetrics() {
		names = append(names, m.Name)
	}
	return names
}
