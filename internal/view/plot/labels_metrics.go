package plot

import (
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload"
)

// legendOf explains the metrics that the usual subtitles do not cover, or returns "".
func legendOf(figures []workload.MetricName) string {
	var legends []string
	for _, f := range figures {
		if legend := metric.Of(f).Legend(); legend != "" {
			legends = append(legends, legend)
		}
	}
	return strings.Join(legends, "; ")
}

// label returns a metric's axis label. For a rate search, the label includes the latency
// target. In an open loop, throughput is labelled "achieved".
func label(w *concluded.Workload, of workload.MetricName) string {
	switch {
	case groupOf(of) == metric.Throughput && w.Answers.Has(workload.FigureOffered):
		return "ops/s achieved in total"
	case groupOf(of) == metric.Search && w.Bound != "":
		return "highest requests/s with " + w.Bound
	case groupOf(of) == metric.Search:
		return "highest sustainable requests/s"
	}
	return definitionOf(w, of).Label
}
