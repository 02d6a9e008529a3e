package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

// metricFlag adds --metric. The flag's help text begins with `verb`.
func metricFlag(cmd *cobra.Command, metrics *[]string, verb string) {
	cmd.Flags().StringSliceVar(metrics, "metric", nil, verb+" these `METRICS`, such as p95,error-rate (see benchctl compare --help)")
}

// parseMetrics checks the values of --metric, and resolves aliases.
func parseMetrics(words []string) ([]string, error) {
	names, err := comparison.ParseMetrics(strings.Join(words, ","))
	if err != nil {
		return nil, usagef("--metric: %v", err)
	}
	return names, nil
}

// metricsHelp lists the metrics, one per line.
func metricsHelp() string {
	var lines []string
	for _, m := range comparison.Metrics() {
		lines = append(lines, fmt.Sprintf("  %-13s %s", m.Name, m.Help))
	}
	lines = append(lines, "  allocations   and other server metrics: see docs/results/metrics.md")
	return strings.Join(lines, "\n")
}

// metricNames lists the metrics for completion.
func metricNames() []string {
	names := comparison.MetricNames()
	for _, m := range comparison.ServerMetrics() {
		names = append(names, m.Name)
	}
	return names
}

// warnOfAbsentMetrics warns about requested metrics that are missing from a comparison.
func (a *app) warnOfAbsentMetrics(all []*comparison.Differences, names []string) {
	for _, d := range all {
		for _, name := range names {
			if !slices.ContainsFunc(d.Tables, func(t comparison.Table) bool { return t.Name == name }) {
				note := fmt.Sprintf("%s: %s is not compared, because each group has at least one run without this metric", d.Ref, name)
				report.Notes(a.stderr, "!", []string{note})
			}
		}
	}
}
