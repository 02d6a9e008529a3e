package comparisontest

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Detailed is an in-memory implementation of sizing.Detailed.
type Detailed struct {
	Load     []Chunk
	InPhases []record.Phase
	Used     []record.NodeSecond
	Happened []record.Event
}

// Chunk holds samples from one run, phase and thread.
type Chunk struct {
	Run           int64
	Phase, Thread int
	Samples       []sample.Sample
}

// Phases returns the phases of runs.
func (d *Detailed) Phases(_ context.Context, ids ...int64) ([]record.Phase, error) {
	return moreslices.Filter(d.InPhases, func(p record.Phase) bool { return slices.Contains(ids, p.RunID) }), nil
}

// NodeSeconds returns the per-second resource usage of a run's processes.
func (d *Detailed) NodeSeconds(_ context.Context, run int64) ([]record.NodeSecond, error) {
	return moreslices.Filter(d.Used, func(n record.NodeSecond) bool { return n.RunID == run }), nil
}

// Events returns a run's events.
func (d *Detailed) Events(_ context.Context, run int64) ([]record.Event, error) {
	return moreslices.Filter(d.Happened, func(e record.Event) bool { return e.RunID == run }), nil
}

// Scan distributes a run's chunks among the takers in round-robin order.
func (d *Detailed) Scan(_ context.Context, run int64, takers []func(sample.Header, []sample.Sample)) error {
	next := 0
	for _, c := range d.Load {
		if c.Run == run {
			takers[next%len(takers)](sample.Header{Phase: c.Phase, Thread: c.Thread, Count: len(c.Samples)}, c.Samples)
			next++
		}
	}
	return nil
}

// Quantiles calls `take` with the nearest-rank percentiles of each operation's samples.
func (d *Detailed) Quantiles(_ context.Context, percentiles []float64, take func(record.Summary, []int64) error, ids ...int64) error {
	for _, p := range d.InPhases {
		if p.Warmup || !slices.Contains(ids, p.RunID) {
			continue
		}
		latencies := map[sample.Op][]int64{}
		for _, c := range d.Load {
			for _, s := range c.Samples {
				if c.Run == p.RunID && c.Phase == p.Index && s.Status == sample.OK {
					latencies[s.Op] = append(latencies[s.Op], s.End()-s.Intended)
				}
			}
		}
		for op, values := range latencies {
			slices.Sort(values)
			at := make([]int64, len(percentiles))
			for i, percent := range percentiles {
				at[i] = values[max(int(percent/100*float64(len(values))+0.5), 1)-1]
			}
			if err := take(record.Summary{RunID: p.RunID, Phase: p.Name, Op: op.String(), Ops: int64(len(values))}, at); err != nil {
				return err
			}
		}
	}
	return nil
}
