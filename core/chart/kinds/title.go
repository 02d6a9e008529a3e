package kinds

import "github.com/benchctl/benchctl/core/comparison"

// mayConclude reports whether a chart may state a finding of its own. It may not if the workload has a
// verdict that is not a pass, because a finding about one metric would hide the reason.
func mayConclude(l *comparison.Workload) bool {
	return l.Verdict == nil || l.Verdict.Status == comparison.StatusPass
}
