package evidence

import (
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Of returns the durations that a target limits.
func (b Block) Of(t target.Target) Outcomes {
	if t.Metric.Group == metric.ServiceTime {
		return b.Service
	}
	return b.Latency
}

// CountSlow adds requests to a block and to a histogram. A request is slow if it took at least `threshold`
// nanoseconds. One that failed counts only if it was slow too, so that neither timeouts nor quick errors
// improve the result. The counts are exact only if the limits separate both histograms at the threshold.
func (o Outcomes) CountSlow(threshold int64, block *ramp.Block, durations *stats.Histogram) {
	for ns, count := range o.Succeeded.All() {
		block.Requests += count
		if ns >= threshold {
			block.Slow += count
		}
		durations.AddCount(ns, count)
	}
	for ns, count := range o.Failed.All() {
		if ns >= threshold {
			block.Requests += count
			block.Slow += count
			durations.AddCount(ns, count)
		}
	}
}

// CountInTime returns the number of all requests, and of those that succeeded within a limit.
func (o Outcomes) CountInTime(limit int64) (due, inTime int64) {
	for ns, count := range o.Succeeded.All() {
		due += count
		if ns <= limit {
			inTime += count
		}
	}
	for _, count := range o.Failed.All() {
		due += count
	}
	return due, inTime
}
