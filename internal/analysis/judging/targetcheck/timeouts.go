package targetcheck

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Summaries cover only successful requests. This file adds the others to a target on a latency or a service
// time. A request that failed after the limit counts with the time that it waited. One that timed out earlier
// may have been too slow too, so the target cannot pass if that would decide it. Other failures do not count.

// hasSlowFailures reports whether a request that a target is about failed after its limit.
func (r *CheckedRun) hasSlowFailures(t target.Target) bool {
	if !t.LimitsTime() {
		return false
	}
	scope, err := t.Resolve(r.Clients)
	return err == nil && slices.ContainsFunc(scope.Clients, func(c target.Clients) bool {
		return slices.ContainsFunc(r.rows(c, scope.Op), func(s record.Summary) bool { return failedSlowly(t, &s) })
	})
}

func failedSlowly(t target.Target, s *record.Summary) bool {
	return s.Errors > 0 && s.ErrorMaxNS >= t.TooSlow()
}

// withFailures adds the failed requests of a row to the value of its successful ones.
func (r *CheckedRun) withFailures(t target.Target, name RowName, v Value) Value {
	s := v.input.Summary
	if !t.LimitsTime() || s.Errors == 0 {
		return v
	}
	row := r.countedRow(name)
	waits := slowWaitsOf(t, row)
	switch {
	case !failedSlowly(t, s):
	case t.Metric.Maximum && t.Metric.Group == metric.Latency: // the summary suffices
		v.raiseTo(float64(s.ErrorMaxNS))
	case row == nil || len(row.Blocks) == 0:
		v.cutShort = judge.UnknownWaits()
		return v
	case waits.count == 0:
	case t.LimitsPercentile():
		v.raiseToPercentile(t, row, r.Counted.Limits)
	case t.Metric.Maximum:
		v.raiseTo(waits.longest)
	default:
		v.raiseTo(waits.combinedWith(t.Metric, v.input))
	}
	early := r.earlyTimeouts(t, name, s)
	if early > 0 && t.Meets(v.Value) && !leavesRoom(t, v.input, waits.count+early) {
		v.cutShort = judge.EarlyTimeouts()
	}
	return v
}

// raiseTo replaces the value of the successful requests by a higher one that includes failures.
func (v *Value) raiseTo(value float64) {
	if value > v.Value {
		v.Value = value
		v.missing = ""
		v.Where += ", including failed requests"
	}
}

func (v *Value) raiseToPercentile(t target.Target, row *evidence.Row, limits evidence.Limits) {
	var all ramp.Block
	var durations stats.Histogram
	exact := true
	for _, block := range row.Blocks {
		requests := block.Of(t)
		requests.CountSlow(t.TooSlow(), &all, &durations)
		exact = exact && limits.Separates(requests.Succeeded, t.TooSlow()) && limits.Separates(requests.Failed, t.TooSlow())
	}
	value := durations.Percentile(t.Metric.Percent)
	switch {
	case !exact:
		v.cutShort = judge.Obstacle{Reason: tooManyDigits(t)}
	case !stats.Carries(all.Requests, t.Metric.Percent):
	case all.Slow > allowedSlow(t, all.Requests):
		v.raiseTo(float64(value))
	default: // the histogram rounds up, which must not cause a miss
		v.raiseTo(float64(min(value, t.TooSlow()-1)))
	}
}

// allowedSlow returns how many of some requests lie above the nearest rank of a target's percentile.
func allowedSlow(t target.Target, requests int64) int64 {
	return requests - int64(math.Round(t.Metric.Percent/100*float64(requests)))
}

// leavesRoom reports whether a percentile meets its target even if some failed requests were all too slow. A
// higher percentile that meets the limit too bounds the number of slow successful requests.
func leavesRoom(t target.Target, in metric.Input, failed int64) bool {
	if !t.LimitsPercentile() {
		return false
	}
	return slices.ContainsFunc(metric.All(), func(m metric.Metric) bool {
		if m.Group != t.Metric.Group || m.Percent == 0 && !m.Maximum {
			return false
		}
		value, known := m.Value(in)
		slow := in.Ops - int64(math.Round(cmp.Or(m.Percent, 100)/100*float64(in.Ops)))
		return known && t.Meets(value) && slow+failed <= allowedSlow(t, in.Ops+failed)
	})
}

// slowWaits describes the requests of a row that failed after the limit of a target.
type slowWaits struct {
	count                 int64
	sum, squares, longest float64
}

// slowWaitsOf accepts a nil row.
func slowWaitsOf(t target.Target, row *evidence.Row) (w slowWaits) {
	if row == nil {
		return w
	}
	for _, block := range row.Blocks {
		for ns, count := range block.Of(t).Failed.All() {
			if ns < t.TooSlow() {
				continue
			}
			wait := float64(ns)
			w.count += count
			w.sum += wait * float64(count)
			w.squares += wait * wait * float64(count)
			w.longest = max(w.longest, wait)
		}
	}
	return w
}

// combinedWith returns the mean or the standard deviation of the waits and the successful requests together.
func (w slowWaits) combinedWith(m metric.Metric, in metric.Input) float64 {
	ownMean, ownDeviation := float64(in.MeanNS), in.Deviation.Latency
	if m.Group == metric.ServiceTime {
		ownMean, ownDeviation = float64(in.ServiceMeanNS), in.Deviation.Service
	}
	succeeded := float64(in.Ops)
	all := succeeded + float64(w.count)
	mean := (succeeded*ownMean + w.sum) / all
	if !m.FromSamples {
		return mean
	}
	squares := succeeded*(ownDeviation*ownDeviation+ownMean*ownMean) + w.squares
	return math.Sqrt(max(squares/all-mean*mean, 0))
}

// earlyTimeouts returns how many requests of a row timed out before the limit of a target. The archive counts
// timeouts for all groups together, and they are taken to be the slowest failures.
func (r *CheckedRun) earlyTimeouts(t target.Target, name RowName, s *record.Summary) int64 {
	var early int64
	for _, f := range r.Timeouts {
		if f.Phase == name.Phase && f.Op == name.op {
			early += f.Count
		}
	}
	for _, c := range r.Clients {
		if c.Phase == name.Phase {
			early -= slowWaitsOf(t, r.countedRow(RowName{c.Phase, c.Group, name.op})).count
		}
	}
	quick := s.Errors - slowWaitsOf(t, r.countedRow(name)).count
	return max(min(early, quick), 0)
}

// earlyTimeoutsDecide reports whether a class of a sizing step is within its target only without its early timeouts.
func (r *CheckedRun) earlyTimeoutsDecide(tail *ClassTail) bool {
	var early int64
	for _, c := range tail.Clients {
		for _, s := range r.rows(c, "") {
			op, err := sample.ParseOp(s.Op)
			if err == nil && s.Errors > 0 && tail.Has(op) {
				early += r.earlyTimeouts(tail.Target, RowName{c.Phase, c.Group, s.Op}, &s)
			}
		}
	}
	all := tail.Blocks.Total()
	return all.Slow <= allowedSlow(tail.Target, all.Requests) && all.Slow+early > allowedSlow(tail.Target, all.Requests+early)
}
