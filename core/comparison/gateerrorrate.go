package comparison

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/metric"
)

const errorRate = metric.ErrorRate

// defaultErrorRate applies to every operation for which a gate has no threshold on the error
// rate, because latency and resource usage look better when requests fail.
var defaultErrorRate = Threshold{
	text:    fmt.Sprintf("%s>+%gpp", errorRate, 100*gate.DefaultErrorIncrease),
	metric:  errorRate,
	share:   gate.DefaultErrorIncrease,
	points:  true,
	implied: true,
}

// defaultErrorTest returns the test of [defaultErrorRate] for a workload. It covers the
// operations that failed on a side other than the baseline, unless one of the given
// thresholds limits an increase of their error rate.
func defaultErrorTest(d *Differences, given []Threshold) thresholdTest {
	t := thresholdTest{threshold: defaultErrorRate, ref: d.Ref}
	if d.Workload == nil || !slices.ContainsFunc(d.Workload.Rows, func(r *Row) bool { return r.Errors > 0 }) {
		return t
	}
	sides := make([]*Side, len(d.Sides))
	for i, s := range d.Sides {
		sides[i] = &Side{Name: s.Name, runs: s.runs, label: s.label}
	}
	m, _ := FindMetric(errorRate)
	for _, c := range tabulate(d.Workload, []Metric{m}, sides, d.By).Compared() {
		switch {
		case slices.ContainsFunc(given, func(t Threshold) bool { return t.names(c) && !math.Signbit(t.share) }):
		case c.failures(c.Side).failed > 0:
			t.cells = append(t.cells, c)
		case t.shares(c):
			t.unneeded++
		}
	}
	return t
}

// failureCount counts the operations of several runs.
type failureCount struct{ failed, total int64 }

func (f failureCount) rate() float64 { return float64(f.failed) / float64(max(f.total, 1)) }

func (f failureCount) String() string { return metric.Fraction.Format(f.rate()) }

// failures counts the operations of one side of the cell's row.
func (c Compared) failures(side int) failureCount { return countFailures(c.RowsOf(side)) }

func countFailures(rows []*Row) (f failureCount) {
	for _, r := range rows {
		if !r.errorsUnknown() {
			f.failed, f.total = f.failed+r.Errors, f.total+r.Ops+r.Errors
		}
	}
	return f
}

func (r *Row) errorsUnknown() bool { return r.Run != nil && metric.ErrorsUnknown(r.Run.Run, r.Summary) }

// unstatedErrors says why an imported result has no error rate.
var unstatedErrors = "the import does not state how many of its requests failed (remove it, and import it again with a count of requests and " +
	nextcommand.ColumnFlag("HEADING", "errors") + " or " + nextcommand.SetFlag("errors", "0") + "; in benchfmt, add failed/op)"

// whyUnstated returns [unstatedErrors] if that is why one of the rows lacks the metric, or else "".
func (m Metric) whyUnstated(rows []*Row) string {
	if m.Name == errorRate && slices.ContainsFunc(rows, (*Row).errorsUnknown) {
		return unstatedErrors
	}
	return ""
}

// countsRareEvents reports whether a few runs can hold all that matters about the metric.
func (m Metric) countsRareEvents() bool {
	return m.Name == errorRate || metric.Of(m.Name).Aggregation == metric.Worst
}

// weightedSum accumulates the mean of a metric over runs.
type weightedSum struct{ sum, weight float64 }

func (s weightedSum) mean() float64 { return s.sum / max(s.weight, 1) }

func combined(sums []weightedSum) (all weightedSum) {
	for _, s := range sums {
		all.sum += s.sum
		all.weight += s.weight
	}
	return all
}

// sum adds up the known values of some rows. Error rates are weighted by their operations.
func (m Metric) sum(rows []*Row) (s weightedSum) {
	if m.Name == errorRate {
		f := countFailures(rows)
		return weightedSum{float64(f.failed), float64(f.total)}
	}
	m.each(rows, func(_ int, value float64) {
		s.sum += value
		s.weight++
	})
	return s
}

// pool returns the evidence about the means of two sides.
func (t Threshold) pool(m Metric, baseline, candidate weightedSum) gate.Pooled {
	return gate.Pooled{Limit: t.limit(), Unit: m.Unit, Failures: m.Name == errorRate, Baseline: baseline.mean(), Candidate: candidate.mean()}
}
