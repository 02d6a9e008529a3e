package targetcheck

import (
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/search"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file counts the slow requests of a run whose steps are judged together with those of other runs.

// ClassTail holds the requests of one class in one run, for one target.
type ClassTail struct {
	target.Class
	Target    target.Target
	Blocks    search.Tail
	Latencies stats.Histogram
	inexact   bool   // some requests are too close to the limit for the evidence to tell whether they were slow
	Rise      string // describes a clear rise in latency, if there was one
}

func newClassTail(class target.Class, t target.Target, counted *evidence.Record) *ClassTail {
	tail := &ClassTail{Class: class, Target: t}
	threshold := t.TooSlow()
	var byBlock []stats.Histogram
	for _, row := range counted.Rows {
		if row.Phase != class.Phase() || !class.HasGroup(row.Group) || !class.Has(row.Op) {
			continue
		}
		for i, block := range row.Blocks {
			if i == len(tail.Blocks) {
				tail.Blocks = append(tail.Blocks, ramp.Block{})
				byBlock = append(byBlock, stats.Histogram{})
			}
			requests := block.Of(t)
			requests.CountSlow(threshold, &tail.Blocks[i], &byBlock[i])
			exact := counted.Limits.Separates(requests.Succeeded, threshold) && counted.Limits.Separates(requests.Failed, threshold)
			tail.inexact = tail.inexact || !exact
		}
	}
	for i := range byBlock {
		tail.Latencies.Merge(&byBlock[i])
	}
	if rise, found := search.FindRise(byBlock, t.Metric.Percent, t.Limit); found {
		tail.Rise = finding.StateRise(class.Name, rise.Percent, rise.From, rise.To)
	}
	return tail
}

// TailsOf returns the classes of a step for a target. It counts them once.
func (r *CheckedRun) TailsOf(t target.Target) []*ClassTail {
	tails, known := r.Tails[t.String()]
	scope, err := t.Resolve(r.Clients)
	if known || err != nil {
		return tails
	}
	for _, class := range scope.Classes() {
		tails = append(tails, newClassTail(class, t, r.Counted))
	}
	r.Tails[t.String()] = tails
	return tails
}

// tailValues returns the percentile of each class of a phase. The result is never empty.
func (r *CheckedRun) tailValues(t target.Target, phase string) (values []Value) {
	if r.Counted == nil {
		return []Value{{missing: "its samples were pruned, so its slow requests cannot be counted"}}
	}
	for _, tail := range r.TailsOf(t) {
		if tail.Phase() != phase {
			continue
		}
		v := Value{Phase: phase, Where: phase + "/" + tail.Name, Clients: tail.Clients, input: r.Input}
		v.input.Summary = r.commonest(tail.Class)
		switch {
		case tail.inexact:
			v.missing = tooManyDigits(t)
		case r.earlyTimeoutsDecide(tail):
			v.missing = judge.EarlyTimeouts().Reason
		case tail.Latencies.N() == 0 || v.input.Summary == nil:
			v.missing = "phase " + phase + " has no successful " + tail.Name
		default:
			v.Value = float64(tail.Latencies.Percentile(t.Metric.Percent))
			v.Tail = tail
		}
		values = append(values, v)
	}
	if values == nil {
		return []Value{{missing: "phase " + phase + " has no results"}}
	}
	return values
}

func tooManyDigits(t target.Target) string {
	return "its samples were pruned, so the limit of " + t.String() + " can have at most three significant digits"
}

// commonest returns the summary of the most frequent operation of a class, or nil.
func (r *CheckedRun) commonest(class target.Class) (summary *record.Summary) {
	for _, op := range sample.Ops() {
		if !class.Has(op) {
			continue
		}
		for _, clients := range class.Clients {
			for _, s := range r.rows(clients, op.String()) {
				if summary == nil || s.Ops > summary.Ops {
					summary = &s
				}
			}
		}
	}
	return summary
}
