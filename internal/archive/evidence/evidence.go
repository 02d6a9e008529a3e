// Package evidence reduces the samples of a run to the counts that verdicts need beyond its summaries.
// Judges read only this evidence. The archive stores it, so that a verdict is quick and survives a prune.
//
// The evidence does not depend on a target's percentile, operation or group. It serves every limit with up
// to three significant digits, and the limits for which it was collected.
package evidence

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Record is the evidence of one run.
type Record struct {
	Limits    Limits
	Rows      []Row
	Failovers []Failover
}

// HasBlocks reports whether any row has blocks.
func (r *Record) HasBlocks() bool {
	return slices.ContainsFunc(r.Rows, func(row Row) bool { return len(row.Blocks) > 0 })
}

// Row describes one operation of one client group in a measured phase.
type Row struct {
	Phase, Group string
	Op           sample.Op
	Deviation    metric.Deviation
	// Blocks divides the phase by the requests' intended starts. In a pooled sizing experiment, the steps
	// have blocks. In any other run, an operation that has failed in the phase has a single block.
	Blocks []Block
}

// Block holds the requests that were due in one period.
type Block struct{ Latency, Service Outcomes }

// Outcomes holds the durations of requests, by their outcome.
type Outcomes struct{ Succeeded, Failed Histogram }

// Facts is the part of a run's record that gives meaning to its samples.
type Facts struct {
	Run     *record.Run
	Phases  []record.Phase // by their index in a chunk's header
	Faults  []record.Fault
	Values  []record.PhaseValue
	Timeout time.Duration // of an operation

	Summaries []record.Summary // they show which operations have failed
	// CountsAllEnds reproduces the timelines of releases before 0.15.0, in which every unlock was a request.
	CountsAllEnds bool
}

// Scanner provides the samples of runs.
type Scanner interface {
	Scan(ctx context.Context, id int64, takers []func(sample.Header, []sample.Sample)) error
}

// Pooled reports whether a run belongs to a sizing experiment that judges the runs of a step together.
func Pooled(run *record.Run) bool { return run.Params[ramp.MethodParam] != "" }

// Limits holds latency limits, in nanoseconds, that the evidence serves despite their many digits.
type Limits []int64

// LimitsOf returns those limits of some targets that have more than three significant digits.
func LimitsOf(targets []target.Target) (limits Limits) {
	for _, t := range targets {
		if limit := int64(t.Limit); t.LimitsPercentile() && roundDown(limit) != limit {
			limits = append(limits, limit)
		}
	}
	slices.Sort(limits)
	return slices.Compact(limits)
}

// Includes reports whether all the other limits are among these.
func (l Limits) Includes(other Limits) bool {
	return !slices.ContainsFunc(other, func(limit int64) bool { return !slices.Contains(l, limit) })
}
