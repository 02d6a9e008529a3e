package comparison

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/internal/sizing"
	"github.com/benchctl/benchctl/core/internal/target"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
)

// This file counts the slow requests of a run whose steps are judged together with those of other runs.

// classTail holds the requests of one class in one run, for one target.
type classTail struct {
	target.Class
	target    target.Target
	phase     record.Phase
	ops       [math.MaxUint8 + 1]bool
	blocks    sizing.Tail
	latencies stats.Histogram
}

func newClassTail(class target.Class, t target.Target, phase record.Phase) *classTail {
	tail := &classTail{Class: class, target: t, phase: phase}
	tail.blocks = make(sizing.Tail, sizing.BlockCount(phase.Ended-phase.Started))
	for _, op := range sample.Ops() {
		tail.ops[op] = class.Has(op)
	}
	return tail
}

// add counts samples. A request that failed counts only if it was slow too, so that neither timeouts
// nor quick errors improve the result.
func (c *classTail) add(samples []sample.Sample) {
	blocks := int64(len(c.blocks))
	length := max(int64(c.phase.Ended-c.phase.Started)/blocks, 1)
	fastest := int64(c.target.Limit) // of the slow requests
	if c.target.OrEqual {
		fastest++
	}
	service := c.target.Metric.Group == metric.ServiceTime
	for _, s := range samples {
		latency := s.End() - s.Intended
		if service {
			latency = s.Latency
		}
		slow := latency >= fastest
		if !c.ops[s.Op] || s.Status != sample.OK && !slow {
			continue
		}
		index := (s.Intended - int64(c.phase.Started)) / length
		block := &c.blocks[min(max(index, 0), blocks-1)]
		block.Requests++
		if slow {
			block.Slow++
		}
		c.latencies.Add(latency)
	}
}

// readTails gives the steps of a run their tails and their lengths, in one pass over its samples.
func (r *targetRun) readTails(ctx context.Context, from TargetSource, steps []sizingStep, targets []target.Target) error {
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	byPhase := map[int][]*classTail{}
	for i, step := range steps {
		if step.role.Failover {
			continue
		}
		steps[i].length = measuredTime(phases, step.clients)
		if r.Params[sizing.MethodParam] == "" {
			continue
		}
		step.tails = map[string][]*classTail{}
		for _, t := range targets {
			scope, err := t.Resolve(step.clients)
			if err != nil || !t.LimitsPercentile() || step.tails[t.String()] != nil {
				continue
			}
			for _, class := range scope.Classes() {
				index := slices.IndexFunc(phases, func(p record.Phase) bool { return p.Name == class.Phase() })
				if index >= 0 {
					tail := newClassTail(class, t, phases[index])
					step.tails[t.String()] = append(step.tails[t.String()], tail)
					byPhase[index] = append(byPhase[index], tail)
				}
			}
		}
	}
	if len(byPhase) == 0 || !r.account.PrunedAt.IsZero() {
		return nil
	}
	count := func(h sample.Header, samples []sample.Sample) {
		for _, tail := range byPhase[h.Phase] {
			if tail.HasGroup(r.groupOf(h.Thread)) {
				tail.add(samples)
			}
		}
	}
	return from.Scan(ctx, r.ID, []func(sample.Header, []sample.Sample){count})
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
	if !r.account.PrunedAt.IsZero() {
		return []targetValue{{missing: "its samples were pruned, so its slow requests cannot be counted"}}
	}
	for _, tail := range r.tails[t.String()] {
		if tail.Phase() != phase {
			continue
		}
		v := targetValue{phase: phase, where: phase + "/" + tail.Name, clients: tail.Clients, input: r.input}
		v.input.Summary = r.commonest(tail.Class)
		if tail.latencies.N() == 0 || v.input.Summary == nil {
			v.missing = "phase " + phase + " has no successful " + tail.Name
		} else {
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
