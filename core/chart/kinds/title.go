package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/workload"
)

// headline returns the title of a chart of the given metrics. It is the comparison's finding if
// the chart shows the primary metric and no gate has failed, and otherwise a question.
func headline(l *comparison.Workload, shown ...workload.Figure) string {
	primary := l.Primary().Name
	i := slices.IndexFunc(shown, func(f workload.Figure) bool {
		return string(f) == primary || f == workload.FigurePerThread && primary == string(workload.FigureThroughput)
	})
	if i < 0 || failedGate(l) != "" {
		return question(shown[max(i, 0)])
	}
	return cmp.Or(finding(l.Summarize()), question(shown[i]))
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

// finding returns a summary's headline, which reports also show. It returns "" if nothing is
// compared or the results are invalid.
func finding(s *comparison.Summary) string {
	switch {
	case len(s.Ranking) == 0 || len(s.Invalid) > 0:
		return ""
	case strings.Contains(s.Headline, " to decide"): // an inconclusive headline does not name the metric
		return capital(nounOf(s.Metric.Name)) + ": " + strings.ToLower(s.Headline[:1]) + s.Headline[1:]
	case slices.ContainsFunc(s.Ranking, func(r comparison.Ranking) bool { return r.Entries[0].Rank == 0 }):
		return s.Headline + " (not like for like)" // no two sides have the same guarantees and transport
	}
	return s.Headline
}

// nounOf names a metric within a sentence.
func nounOf(name string) string { return metric.Of(name).Phrasing().ChartNoun }
