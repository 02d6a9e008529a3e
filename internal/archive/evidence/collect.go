package evidence

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// maxBlocks bounds the memory that an implausible phase can take. It is about four days.
const maxBlocks = 1 << 16

// Collect computes the evidence of a run in one pass over its samples.
func Collect(ctx context.Context, from Scanner, facts Facts, limits Limits) (*Record, error) {
	c := newCollector(facts, limits)
	err := from.Scan(ctx, facts.Run.ID, []func(sample.Header, []sample.Sample){c.add})
	if err != nil {
		return nil, err
	}
	return c.finish(), nil
}

type collector struct {
	limits Limits
	phases []phaseCollector
}

type phaseCollector struct {
	record.Phase
	blocks    int
	failed    []string                           // the operations that get a single block
	rows      [][math.MaxUint8 + 1]*rowCollector // by operation, for each group and then for the threads without one
	failovers []*failoverCollector
}

type rowCollector struct {
	latency, service deviation
	blocks           []blockCollector
}

type blockCollector struct{ latency, service outcomesCollector }

type outcomesCollector struct{ succeeded, failed counter }

func newCollector(facts Facts, limits Limits) *collector {
	c := &collector{limits: limits}
	for _, phase := range facts.Phases {
		p := phaseCollector{Phase: phase}
		p.rows = make([][math.MaxUint8 + 1]*rowCollector, len(phase.Groups)+1)
		blocks := ramp.BlockCount(phase.Ended - phase.Started)
		switch {
		case !Pooled(facts.Run):
			p.failed = failedOps(facts.Summaries, phase.Name)
		case ramp.RoleOf(phase.Name).Failover:
			p.failovers = newFailoverCollectors(facts, phase)
		case blocks <= maxBlocks:
			p.blocks = blocks
		}
		c.phases = append(c.phases, p)
	}
	return c
}

func failedOps(summaries []record.Summary, phase string) (ops []string) {
	for _, s := range summaries {
		if s.Phase == phase && s.Errors > 0 {
			ops = append(ops, s.Op)
		}
	}
	return ops
}

func (p *phaseCollector) newRow(op sample.Op) *rowCollector {
	if slices.Contains(p.failed, op.String()) {
		return &rowCollector{blocks: make([]blockCollector, 1)}
	}
	return &rowCollector{blocks: make([]blockCollector, p.blocks)}
}

func (c *collector) add(h sample.Header, samples []sample.Sample) {
	if h.Phase < 0 || h.Phase >= len(c.phases) || c.phases[h.Phase].Warmup {
		return
	}
	p := &c.phases[h.Phase]
	for _, f := range p.failovers {
		f.add(samples, c.limits)
	}
	group := slices.IndexFunc(p.Groups, func(g record.Group) bool { return g.Has(h.Thread) })
	if group < 0 {
		group = len(p.Groups)
	}
	rows := &p.rows[group]
	for _, s := range samples {
		if rows[s.Op] == nil {
			rows[s.Op] = p.newRow(s.Op)
		}
		row := rows[s.Op]
		latency := s.End() - s.Intended
		if s.Status == sample.OK {
			row.latency.add(latency)
			row.service.add(s.Latency)
		}
		if len(row.blocks) > 0 {
			block := &row.blocks[p.blockOf(s, int64(len(row.blocks)))]
			block.latency.add(s.Status == sample.OK, latency, c.limits)
			block.service.add(s.Status == sample.OK, s.Latency, c.limits)
		}
	}
}

func (p *phaseCollector) blockOf(s sample.Sample, blocks int64) int64 {
	length := max(int64(p.Ended-p.Started)/blocks, 1)
	index := (s.Intended - int64(p.Started)) / length
	return min(max(index, 0), blocks-1)
}

func (c *collector) finish() *Record {
	run := &Record{Limits: c.limits}
	for _, p := range c.phases {
		for _, f := range p.failovers {
			run.Failovers = append(run.Failovers, f.finish(c.limits))
		}
		groups := append(slices.Clip(p.Groups), record.Group{})
		for i, group := range groups {
			for op, own := range &p.rows[i] {
				if own == nil {
					continue
				}
				row := own.finish(c.limits)
				row.Phase = p.Name
				row.Group = group.Name
				row.Op = sample.Op(op)
				run.Rows = append(run.Rows, row)
			}
		}
	}
	return run
}

func (r *rowCollector) finish(limits Limits) Row {
	row := Row{Deviation: metric.Deviation{Latency: r.latency.value(), Service: r.service.value()}}
	for _, b := range r.blocks {
		row.Blocks = append(row.Blocks, Block{Latency: b.latency.finish(limits), Service: b.service.finish(limits)})
	}
	return row
}

func (o *outcomesCollector) add(succeeded bool, ns int64, limits Limits) {
	if succeeded {
		o.succeeded.add(ns, limits)
	} else {
		o.failed.add(ns, limits)
	}
}

func (o *outcomesCollector) finish(limits Limits) Outcomes {
	return Outcomes{Succeeded: o.succeeded.finish(limits), Failed: o.failed.finish(limits)}
}

// deviation accumulates a population standard deviation by Welford's method.
type deviation struct{ n, mean, squares float64 }

func (d *deviation) add(ns int64) {
	d.n++
	delta := float64(ns) - d.mean
	d.mean += delta / d.n
	// The conversion prevents a fused multiply-add, so that every CPU verifies the same bits.
	d.squares += float64(delta * (float64(ns) - d.mean))
}

func (d deviation) value() float64 { return math.Sqrt(d.squares / cmp.Or(d.n, 1)) }
