package difference

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// DefaultErrorRate applies to every operation for which a gate has no threshold on the error
// rate, because latency and resource usage look better when requests fail.
var DefaultErrorRate = comparison.Threshold{
	Text:    fmt.Sprintf("%s>+%gpp", metric.ErrorRate, 100*judge.DefaultErrorIncrease),
	Metric:  metric.ErrorRate,
	Share:   judge.DefaultErrorIncrease,
	Points:  true,
	Implied: true,
}

// defaultErrorTest returns the test of [DefaultErrorRate] for a workload. It covers the
// operations that failed on a side other than the baseline, unless one of the given
// thresholds limits an increase of their error rate.
func defaultErrorTest(d *Differences, given []comparison.Threshold) ThresholdTest {
	t := ThresholdTest{Threshold: DefaultErrorRate, Ref: d.Ref}
	if d.Workload == nil || !slices.ContainsFunc(d.Workload.Rows, func(r *comparison.Row) bool { return r.Errors > 0 }) {
		return t
	}
	sides := make([]*Side, len(d.Sides))
	for i, s := range d.Sides {
		sides[i] = &Side{Name: s.Name, RunList: s.RunList, label: s.label, release: s.release, ofStore: s.ofStore}
	}
	m, _ := comparison.FindMetric(metric.ErrorRate)
	for _, c := range tabulate(d.Workload, []comparison.RunMetric{m}, sides, d.By).Compared() {
		switch {
		case slices.ContainsFunc(given, func(t comparison.Threshold) bool { return Applies(t, c) && !math.Signbit(t.Share) }):
		case c.failures(c.Side).Failed > 0:
			t.Cells = append(t.Cells, c)
		case t.Shares(c):
			t.unneeded++
		}
	}
	return t
}

// FailureCount counts the operations of several runs.
type FailureCount struct{ Failed, Total int64 }

// Rate returns the fraction of operations that failed, or 0 if there were none.
func (f FailureCount) Rate() float64 { return float64(f.Failed) / float64(max(f.Total, 1)) }

// Many reports whether over 1 % of the operations failed. The p99 of the others then misses more requests than it allows for.
func (f FailureCount) Many() bool { return 100*f.Failed > f.Total }

func (f FailureCount) String() string { return metric.Fraction.Format(f.Rate()) }

// failures counts the operations of one side of the cell's row.
func (c Compared) failures(side int) FailureCount { return CountFailures(c.RowsOf(side)) }

// CountFailures sums the failed and attempted operations of the rows that state their errors.
func CountFailures(rows []*comparison.Row) (f FailureCount) {
	for _, r := range rows {
		if !r.ErrorsUnknown() {
			f.Failed, f.Total = f.Failed+r.Errors, f.Total+r.Ops+r.Errors
		}
	}
	return f
}

// UnstatedErrors says why an imported result has no error rate.
var UnstatedErrors = "the import does not state how many of its requests failed (remove it, and import it again with a count of requests and " +
	nextcommand.ColumnFlag("HEADING", "errors") + " or " + nextcommand.SetFlag("errors", "0") + "; in benchfmt, add failed/op)"

// WhyUnstated returns [UnstatedErrors] if that is why one of the rows lacks the metric, or else "".
func WhyUnstated(m comparison.RunMetric, rows []*comparison.Row) string {
	if m.Name == metric.ErrorRate && slices.ContainsFunc(rows, (*comparison.Row).ErrorsUnknown) {
		return UnstatedErrors
	}
	return ""
}
