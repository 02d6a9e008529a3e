package plot

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/workload"
)

// kindsPerThread lists the kinds that can draw the metric throughput-per-thread.
var kindsPerThread = []string{"answers", "boxplot", "hardware", "replication", "threads", "throughput"}

// MetricsToRead returns the metrics of a comma-separated list that a comparison must read for the
// kind. Some kinds also take throughput per thread, which is always read.
func (k Kind) MetricsToRead(list string) string {
	if !slices.Contains(kindsPerThread, k.Name) {
		return list
	}
	return strings.Join(slices.DeleteFunc(strings.Split(list, ","), isPerThread), ",")
}

func isPerThread(name string) bool {
	return workload.MetricName(strings.TrimSpace(name)) == workload.FigurePerThread
}

// requestedMetrics parses [Options.Metric]. It returns each metric once, with aliases resolved.
func requestedMetrics(w *concluded.Workload, list string) (figures []workload.MetricName, _ error) {
	for word := range strings.SplitSeq(list, ",") {
		names, err := comparison.ParseMetrics(word)
		if isPerThread(word) {
			names = []string{string(workload.FigurePerThread)}
		} else if err != nil {
			return nil, err
		}
		if len(names) > 0 && !slices.Contains(figures, workload.MetricName(names[0])) {
			figures = append(figures, workload.MetricName(names[0]))
		}
	}
	if slices.ContainsFunc(figures, workload.MetricName.OfFaults) {
		return figures, withFaults(w)
	}
	return figures, nil
}

// withMetrics returns the workload with the listed metrics in place of its `answers`.
func withMetrics(w *concluded.Workload, list string) (*concluded.Workload, error) {
	figures, err := requestedMetrics(w, list)
	if err != nil || len(figures) == 0 {
		return w, err
	}
	chosen := w.Copy()
	chosen.Answers.Figures = figures
	return chosen, nil
}

// oneMetric returns the requested metric, or else the primary one.
func oneMetric(w *concluded.Workload, list string) (workload.MetricName, error) {
	figures, err := requestedMetrics(w, list)
	switch {
	case err != nil:
		return "", err
	case len(figures) > 1:
		return "", fmt.Errorf("this chart shows one metric, but %d are requested: %s", len(figures), list)
	case len(figures) == 0:
		return workload.MetricName(w.Primary().Name), nil
	}
	return figures[0], nil
}
