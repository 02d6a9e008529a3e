package bisect

import (
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// Figure draws the metric over the measured revisions. It returns [chart.ErrEmpty] if there are none.
func (r *Result) Figure() (chart.Figure, error) {
	part := comparison.Part{Group: r.Group, Op: r.Op}.Label()
	b := plot.Bisection{
		Store: r.Store, Workload: r.Workload, Metric: r.metric, Part: part, Binaries: isBinary(r.Revisions[0]),
		Outcome: r.Outcome, Reason: r.Reason, Good: r.good, Bad: r.bad, Ends: r.Ends, Effect: r.Effect,
	}
	if r.Resumable() {
		b.Reason = string(culprit.Unfinished)
	}
	if r.unjudged() {
		b.Reason = string(culprit.Invalid)
	}
	for _, known := range r.Revisions {
		drawn := plot.BisectionRevision{Name: known.Name, Subject: known.Subject, State: known.State, Skipped: known.Skipped}
		if known.Level != nil {
			drawn.Level = *known.Level
		}
		b.Revisions = append(b.Revisions, drawn)
	}
	return b.Figure()
}
