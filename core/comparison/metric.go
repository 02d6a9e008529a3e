package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// Metric is a figure of single runs that sides are compared by: of an operation
// in a phase, or of a phase.
type Metric struct {
	Name   string `json:"metric"`
	Unit   Unit   `json:"unit"`
	Better string `json:"better"` // higher or lower
	Help   string `json:"-"`
	phase  bool   // it is of all operations of a phase together
	fault  bool   // it is of faults, whose rows have their names in the place of operations
	of     func(*Row) (float64, bool)
}

// Unit is what a metric is in.
type Unit string

// The units.
const (
	PerSecond   Unit = "1/s"
	Nanoseconds Unit = "ns"
	Bytes       Unit = "B"
)

// metrics are all of them, in the order in which they are shown.
var metrics = []Metric{
	{string(workload.FigureRate), PerSecond, "higher", "the highest arrivals per second that kept the bound", true, false, rateOf},
	{string(workload.FigureThroughput), PerSecond, "higher", "successful operations per second, all threads together", false, false,
		func(r *Row) (float64, bool) { return r.Throughput, true }},
	latencyOf(workload.FigureP50, "median latency", 50, func(r *Row) int64 { return r.P50NS }),
	latencyOf(workload.FigureP90, "90th percentile of the latency", 90, func(r *Row) int64 { return r.P90NS }),
	latencyOf(workload.FigureP99, "99th percentile of the latency", 99, func(r *Row) int64 { return r.P99NS }),
	latencyOf(workload.FigureP999, "99.9th percentile of the latency", 99.9, func(r *Row) int64 { return r.P999NS }),
	latencyOf(workload.FigureMax, "greatest latency", 0, func(r *Row) int64 { return r.MaxNS }),
	{Name: string(workload.FigureOutage), Unit: Nanoseconds, Better: "lower", Help: "the longest time after a fault in which no write was acknowledged", fault: true, of: costOfFault(OutageOf)},
	{Name: string(workload.FigureRecovery), Unit: Nanoseconds, Better: "lower", Help: "from a fault until operations succeeded at the rate before", fault: true, of: costOfFault(RecoveredOf)},
	{"cpu", Nanoseconds, "lower", "processor time of the servers, an operation", true, false,
		func(r *Row) (float64, bool) {
			return perOp(r, func(c record.Cost) (float64, bool) { return c.CPUSeconds * 1e9, true })
		}},
	{"memory", Bytes, "lower", "the most memory of each server, added up", true, false,
		func(r *Row) (float64, bool) { c, known := r.costs[r.Phase]; return float64(c.RSSBytes), known }},
	{"written", Bytes, "lower", "what the servers wrote to storage, an operation", true, false,
		func(r *Row) (float64, bool) {
			return perOp(r, func(c record.Cost) (float64, bool) {
				if c.WrittenBytes == nil {
					return 0, false
				}
				return float64(*c.WrittenBytes), true
			})
		}},
}

// OfFaults reports whether the metric is of faults.
func (m Metric) OfFaults() bool { return m.fault }

// always are the metrics that sides are compared by whatever the workload asks.
var always = []string{string(workload.FigureThroughput), string(workload.FigureP50), string(workload.FigureP99), string(workload.FigureOutage), string(workload.FigureRecovery), "cpu", "memory", "written"}

// metricsOf are those of a workload: always the same ones, and what answers its
// question.
func metricsOf(l *Workload) []Metric {
	return slices.DeleteFunc(slices.Clone(metrics), func(m Metric) bool {
		return !slices.Contains(always, m.Name) && !l.Answers.Has(workload.Figure(m.Name))
	})
}

// FindMetric finds a metric by its name.
func FindMetric(name string) (Metric, bool) {
	if i := slices.IndexFunc(metrics, func(m Metric) bool { return m.Name == name }); i >= 0 {
		return metrics[i], true
	}
	return Metric{}, false
}

// Values returns the metric of rows: one value a run of what is of a phase, and one
// a row of the others. There is none if any of them lacks it, see repeats.
func (m Metric) Values(rows []*Row) []float64 {
	values, _ := m.repeats(rows, func(*Run) int { return 0 })
	return numbers(values)
}

// repeats returns the metric of rows, with the blocks of their runs, and whether any has
// it. It returns no value unless all have one: slow runs have too few operations for a
// percentile, and short ones no whole second for costs, so that the others would be
// chosen by what they came to.
func (m Metric) repeats(rows []*Row, block func(*Run) int) (values []stats.Value, some bool) {
	type measured struct {
		run   *Run
		phase string
	}
	seen := map[measured]bool{}
	all := true
	for _, r := range rows {
		if m.phase {
			of := measured{r.Run, r.Phase}
			if seen[of] {
				continue
			}
			seen[of] = true
		}
		value, is := m.of(r)
		if all, some = all && is, some || is; is {
			values = append(values, stats.Value{Block: block(r.Run), Value: value})
		}
	}
	if !all {
		return nil, some
	}
	return values, some
}

func numbers(values []stats.Value) []float64 {
	list := make([]float64, len(values))
	for i, v := range values {
		list[i] = v.Value
	}
	return list
}

// Parts are what a metric has figures of: operations in phases, or phases.
func (m Metric) Parts(l *Workload) []Part {
	switch {
	case m.fault:
		return l.Faults
	case m.phase:
		parts := make([]Part, len(l.Phases))
		for i, phase := range l.Phases {
			parts[i] = Part{Phase: phase, Name: phase}
		}
		return parts
	case m.Name == string(workload.FigureThroughput):
		return l.Executed()
	}
	return l.Parts
}

// Metrics are all that sides are compared by.
func Metrics() []Metric { return slices.Clone(metrics) }

// MetricNames are the names of all metrics.
func MetricNames() []string {
	names := make([]string, len(metrics))
	for i, m := range metrics {
		names[i] = m.Name
	}
	return names
}

func latencyOf(f workload.Figure, help string, percent float64, ns func(*Row) int64) Metric {
	return Metric{string(f), Nanoseconds, f.Better(), help + " of successful operations", false, false, func(r *Row) (float64, bool) {
		known := r.Origin == nil || ns(r) > 0 // else its source does not say it
		return float64(ns(r)), known && r.Ops > 0 && stats.Carries(r.Ops, percent)
	}}
}

// rateOf is the rate that a search has found, which is 0 where none kept the bound.
func rateOf(r *Row) (float64, bool) {
	switch o := r.offered[r.Phase]; o.Bound {
	case record.BoundKept:
		return o.Rate, true
	case record.BoundBroken:
		return 0, true
	}
	return 0, false
}

// perOp is a cost of the phase for each of its operations.
func perOp(r *Row, of func(record.Cost) (float64, bool)) (float64, bool) {
	c, known := r.costs[r.Phase]
	if !known || c.Ops == 0 {
		return 0, false
	}
	value, known := of(c)
	return value / float64(c.Ops), known
}
