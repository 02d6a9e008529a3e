package comparison

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/internal/metric"
)

const errorRate = "error-rate"

// defaultErrorRate applies to every operation for which a gate has no threshold on the error
// rate, because latency and resource usage look better when requests fail.
var defaultErrorRate = Threshold{text: errorRate + ">+0.1pp", metric: errorRate, share: 0.001, points: true}

// defaultErrorTest returns the test of [defaultErrorRate] for a workload. It covers the
// operations that failed on a side other than the baseline, unless one of the given
// thresholds limits an increase of their error rate.
func defaultErrorTest(d *Differences, given []Threshold) thresholdTest {
	t := thresholdTest{threshold: defaultErrorRate, ref: d.Ref, implied: true}
	if d.Workload == nil || !slices.ContainsFunc(d.Workload.Rows, func(r *Row) bool { return r.Errors > 0 }) {
		return t
	}
	sides := make([]*Side, len(d.Sides))
	for i, s := range d.Sides {
		sides[i] = &Side{Name: s.Name, runs: s.runs, label: s.label}
	}
	m, _ := FindMetric(errorRate)
	for _, c := range tabulate(d.Workload, []Metric{m}, sides, d.By).Compared() {
		if c.failures(c.Side).failed > 0 && !slices.ContainsFunc(given, func(t Threshold) bool { return t.names(c) && !math.Signbit(t.share) }) {
			t.cells = append(t.cells, c)
		}
	}
	return t
}

// failureCount counts the operations of several runs.
type failureCount struct{ failed, total int64 }

func (f failureCount) rate() float64 { return float64(f.failed) / float64(max(f.total, 1)) }

func (f failureCount) String() string { return metric.Fraction.Format(f.rate()) }

// failures counts the operations of one side of the cell's row.
func (c Compared) failures(side int) (f failureCount) {
	if side >= len(c.Row.samples) { // the caller built the row
		return f
	}
	return countFailures(c.Row.samples[side].rows)
}

func countFailures(rows []*Row) (f failureCount) {
	for _, r := range rows {
		f.failed, f.total = f.failed+r.Errors, f.total+r.Ops+r.Errors
	}
	return f
}

// hiddenFailures returns why an error rate must not pass although it has not regressed
// significantly, or "". A rank test disregards failures that come in a burst in a few runs.
func (t Threshold) hiddenFailures(c Compared) string {
	return t.excessFailures(c.failures(0), c.failures(c.Side))
}

// excessFailures is like hiddenFailures, for the counts of the two sides.
func (t Threshold) excessFailures(baseline, side failureCount) string {
	if t.metric != errorRate || math.Signbit(t.share) || side.rate() <= t.burstLimit(baseline.rate()) {
		return ""
	}
	return fmt.Sprintf("%s of its operations failed, against %s of the baseline's, but too few runs show it to call it a regression", side, baseline)
}

// burstLimit returns the highest mean over all runs with which a result can pass.
func (t Threshold) burstLimit(baseline float64) float64 {
	if t.points {
		return 2*baseline + t.share
	}
	return (2+t.share)*baseline + defaultErrorRate.share
}
