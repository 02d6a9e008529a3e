package kinds

import (
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// mayConclude reports whether a chart may state a finding of its own. It may not if the workload has a
// verdict that is not a pass, because a finding about one metric would hide the reason.
func mayConclude(l *comparison.Workload) bool {
	return l.Verdict == nil || l.Verdict.Status == comparison.StatusPass
}

// nounOf names a metric within a sentence.
func nounOf(name string) string { return metric.Of(name).Phrasing().ChartNoun }
