package kinds

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/finding"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/workload"
)

// headline returns the title of a chart of the given metrics. It is the comparison's finding if
// the chart shows the primary metric and no gate has failed, and otherwise a question.
func headline(l *comparison.Workload, shown ...workload.Figure) string {
	primary := l.Primary().Name
	i := slices.IndexFunc(shown, func(f workload.Figure) bool {
		return string(f) == primary || groupOf(f) == metric.PerThread && metric.Of(primary).Group == metric.Throughput
	})
	if i < 0 || failedGate(l) != "" {
		return question(shown[max(i, 0)])
	}
	return cmp.Or(summaryTitle(l.Summarize()), question(shown[i]))
}

// failedGate returns the headline of the workload's gate if it has not passed, or else "". A
// finding about one metric would hide the reason.
func failedGate(l *comparison.Workload) string {
	if l.Verdict == nil || l.Verdict.Status == comparison.StatusPass {
		return ""
	}
	return l.Verdict.Headline
}

func question(about workload.Figure) string { return metric.Of(about).Phrasing().Question }

// summaryTitle returns a summary's headline, which reports also show. It returns "" if nothing is
// compared or the results are invalid.
func summaryTitle(s *comparison.Summary) string {
	if len(s.Ranking) == 0 || len(s.Invalid) > 0 {
		return ""
	}
	return finding.Of(s).Title(s.Headline)
}

// nounOf names a metric within a sentence.
func nounOf(name string) string { return metric.Of(name).Phrasing().ChartNoun }
