package comparison

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/headroom"
	"github.com/benchctl/benchctl/internal/execution/evidence"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/target"
)

// This file counts the slow requests of a run whose steps are judged together with those of other runs.

// classTail holds the requests of one class in one run, for one target.
type classTail struct {
	target.Class
	target    target.Target
	blocks    headroom.Tail
	latencies stats.Histogram
	inexact   bool   // some requests are too close to the limit for the evidence to tell whether they were slow
	rise      string // describes a clear rise in latency, if there was one
}

func newClassTail(class target.Class, t target.Target, counted *evidence.Run) *classTail {
	tail := &classTail{Class: class, target: t}
	threshold := t.TooSlow()
	var byBlock []stats.Histogram
	for _, row := range counted.Rows {
		if row.Phase != class.Phase() || !class.HasGroup(row.Group) || !class.Has(row.Op) {
			continue
		}
		for i, block := range row.Blocks {
			if i == len(tail.blocks) {
				tail.blocks = append(tail.blocks, sizing.Block{})
				byBlock = append(byBlock, stats.Histogram{})
			}
			requests := block.Of(t)
			requests.CountSlow(threshold, &tail.blocks[i], &byBlock[i])
			exact := counted.Limits.Separates(requests.Succeeded, threshold) && counted.Limits.Separates(requests.Failed, threshold)
			tail.inexact = tail.inexact || !exact
		}
	}
	for i := range byBlock {
		tail.latencies.Merge(&byBlock[i])
	}
	if rise, found := headroom.FindRise(byBlock, t.Metric.Percent, t.Limit); found {
		tail.rise = finding.StateRise(class.Name, rise.Percent, rise.From, rise.To)
	}
	return tail
}

// rise describes a clear rise in a latency that a target limits, or returns "". Only the stated load is
// held for long enough to tell.
func (s sizingStep) rise(targets []target.Target) string {
	if s.counted == nil || s.role.Added() || s.length < headroom.ShortestHold {
		return ""
	}
	for _, t := range targets {
		if t.Metric.Group != metric.Latency && t.Metric.Group != metric.ServiceTime {
			continue
		}
		for _, tail := range s.tailsOf(t) {
			if tail.rise != "" {
				return tail.rise
			}
		}
	}
	return ""
}

// readTails gives the steps of a run their lengths and, if they are pooled, their evidence.
func (r *targetRun) readTails(ctx context.Context, from TargetSource, steps []sizingStep, targets []target.Target) error {
	phases, err := from.Phases(ctx, r.ID)
	pooled := evidence.Pooled(r.Run.Run)
	if err == nil && pooled {
		err = r.readCounted(ctx, from, targets...)
	}
	if err != nil {
		return err
	}
	for i, step := range steps {
		step.counted = r.counted
		if step.role.Failover {
			continue
		}
		steps[i].length = measuredTime(phases, step.clients)
		if pooled {
			step.tails = map[string][]*classTail{}
		}
	}
	return nil
}

// tailsOf returns the classes of a step for a target. It counts them once.
func (r *targetRun) tailsOf(t target.Target) []*classTail {
	tails, known := r.tails[t.String()]
	scope, err := t.Resolve(r.clients)
	if known || err != nil {
		return tails
	}
	for _, class := range scope.Classes() {
		tails = append(tails, newClassTail(class, t, r.counted))
	}
	r.tails[t.String()] = tails
	return tails
}

// measuredTime returns the total length of the phases of some clients.
func measuredTime(phases []record.Phase, clients []target.Clients) (total time.Duration) {
	for _, p := range phases {
		if p.Begun && slices.ContainsFunc(clients, func(c target.Clients) bool { return c.Phase == p.Name }) {
			total += max(p.Ended-p.Started, 0)
		}
	}
	return total
}

// tailValues returns the percentile of each class of a phase. The result is never empty.
func (r *targetRun) tailValues(t target.Target, phase string) (values []targetValue) {
	if r.counted == nil {
		return []targetValue{{missing: "its samples were pruned, so its slow requests cannot be counted"}}
	}
	for _, tail := range r.tailsOf(t) {
		if tail.Phase() != phase {
			continue
		}
		v := targetValue{phase: phase, where: phase + "/" + tail.Name, clients: tail.Clients, input: r.input}
		v.input.Summary = r.commonest(tail.Class)
		switch {
		case tail.inexact:
			v.missing = tooManyDigits(t)
		case r.earlyTimeoutsDecide(tail):
			v.missing = gate.EarlyTimeouts().Reason
		case tail.latencies.N() == 0 || v.input.Summary == nil:
			v.missing = "phase " + phase + " has no successful " + tail.Name
		default:
			v.value = float64(tail.latencies.Percentile(t.Metric.Percent))
			v.tail = tail
		}
		values = append(values, v)
	}
	if values == nil {
		return []targetValue{{missing: "phase " + phase + " has no results"}}
	}
	return values
}

func tooManyDigits(t target.Target) string {
	return "its samples were pruned, so the limit of " + t.String() + " can have at most three significant digits"
}

// commonest returns the summary of the most frequent operation of a class, or nil.
func (r *targetRun) commonest(class target.Class) (summary *record.Summary) {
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
