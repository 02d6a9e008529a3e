package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Series is a group of runs that differ only in when they ran.
type Series struct {
	Name       string
	Label      string // the name for a reader
	Store      string
	Values     []string // one for each of Workload.Keys
	Runs       int
	Operations []Operation
	All        *Operation // the sum over a mixed phase; it has no latency
	Phases     []PhaseResult
	Groups     []PhaseResult // the phases, split by client group
	Faults     []FaultImpact
	Rows       []*Row

	index seriesIndex
}

// PhaseResult is the result of one measured phase of a series, over all operations.
type PhaseResult struct {
	Name       string
	Group      string // set in Series.Groups
	Throughput stats.Estimate
	Offered    stats.Estimate // arrivals per second in an open loop
	Rate       stats.Estimate // the rate search's result; 0 if no rate met the latency target
	Searches   int
	Found      int // the number of searches that found a rate
	AtCeiling  int // the number of searches that never missed the target
}

// Operation is the result of one operation in a series, averaged over its runs.
type Operation struct {
	Phase      string
	Group      string // the client group
	Op         string
	Ops        int64 // successful operations in all runs
	Errors     int64 // failed operations in all runs
	Throughput stats.Estimate
	PerThread  stats.Estimate
	Latency    *Latency // nil unless requested and some operation succeeded
	Rows       []*Row
}

// Succeeded reports whether any operation succeeded. Imported runs may have a throughput but no
// count.
func (o *Operation) Succeeded() bool {
	return o.Ops > 0 || slices.ContainsFunc(o.Rows, func(r *Row) bool { return r.Origin != nil && r.Throughput > 0 })
}

// Latency holds the averages of per-run latency percentiles of successful operations, in
// nanoseconds, and the largest maximum. A percentile is empty if any run has too few samples for it.
type Latency struct {
	P50  stats.Estimate
	P90  stats.Estimate
	P99  stats.Estimate
	P999 stats.Estimate
	Max  stats.Estimate
}

// of returns the estimate for f, and whether Latency has a field for it. A nil Latency has empty
// estimates.
func (l *Latency) of(f workload.MetricName) (stats.Estimate, bool) {
	if l == nil {
		l = &Latency{}
	}
	e, ok := map[workload.MetricName]stats.Estimate{
		workload.FigureP50: l.P50, workload.FigureP90: l.P90, workload.FigureP99: l.P99, workload.FigureP999: l.P999, workload.FigureMax: l.Max,
	}[f]
	return e, ok
}

// Operation returns an operation of the series, or nil.
func (s *Series) Operation(of Part) *Operation {
	i, known := s.index.operations[of.Key()]
	if !known {
		return nil
	}
	return &s.Operations[i]
}

func operation(of Part, rows []*Row, latency bool) Operation {
	o := Operation{Phase: of.Phase, Group: of.Group, Op: of.Op, Throughput: Estimate(rows, throughputOf), PerThread: estimatePerThread(rows), Rows: rows}
	for _, r := range rows {
		o.Ops, o.Errors = o.Ops+r.Ops, o.Errors+r.Errors
	}
	if latency && (o.Ops > 0 || slices.ContainsFunc(rows, statesLatency)) {
		at := func(f workload.MetricName) stats.Estimate { return MetricOf(f).Estimate(rows) }
		o.Latency = &Latency{at(workload.FigureP50), at(workload.FigureP90), at(workload.FigureP99), at(workload.FigureP999), at(workload.FigureMax)}
	}
	return o
}

// statesLatency reports whether a row was imported with a latency, but without a number of operations.
func statesLatency(r *Row) bool {
	return r.ComparedRun != nil && metric.Uncounted(r.Run, r.Summary) && max(r.MeanNS, r.P50NS, r.P90NS, r.P95NS, r.P99NS, r.P999NS, r.MaxNS) > 0
}

// IsUncounted reports whether a metric is a latency that one of the rows states without a number of operations.
func (m RunMetric) IsUncounted(rows []*Row) bool {
	return slices.ContainsFunc(rows, statesLatency) && m.Definition().NeedsCount()
}

// throughputOf returns the successful operations per second of all threads.
func throughputOf(r *Row) float64 { return r.Throughput }

func countedRows(rows []*Row) []*Row {
	return metric.CountedOps(rows, func(r *Row) string { return r.Op })
}

// Totals sums the operation counts and throughputs within each phase of each run. It excludes watch
// deliveries, and counts a lock and its unlock once: see [sample.Op.InTotal]. A failed unlock is still an error.
// A total has no latency and no operation name.
func Totals(rows []*Row) []*Row {
	omitsEnds := len(countedRows(rows)) < len(rows)
	type total struct {
		row Row
		sum record.Summary
	}
	phases := runPhasesOf(rows)
	var totals []*Row
	var free []total // allocated in blocks
	for _, r := range rows {
		if IsWatchDelivery(r.Op) {
			continue
		}
		i, first := phases.of(r)
		if first {
			if len(free) == 0 {
				free = make([]total, max(phases.runs, 1))
				totals = slices.Grow(totals, len(free))
			}
			t := &free[0]
			t.row, t.sum = Row{r.ComparedRun, &t.sum}, record.Summary{RunID: r.RunID, Phase: r.Phase, Seconds: r.Seconds}
			totals, free = append(totals, &t.row), free[1:]
		}
		row := totals[i]
		row.Errors += r.Errors
		if !omitsEnds || !metric.OpEnds(r.Op) {
			row.Ops += r.Ops
			row.Throughput += r.Throughput
		}
	}
	return totals
}

// totalThroughput is Estimate(Totals(rows), throughputOf), without a summary for each total.
func totalThroughput(rows []*Row) stats.Estimate {
	if slices.ContainsFunc(rows, onReusedCluster) {
		return Estimate(Totals(rows), throughputOf)
	}
	rows = countedRows(rows)
	phases := runPhasesOf(rows)
	sums := make([]float64, 0, phases.runs)
	for _, r := range rows {
		if IsWatchDelivery(r.Op) {
			continue
		}
		i, first := phases.of(r)
		if first {
			sums = append(sums, 0)
		}
		sums[i] += r.Throughput
	}
	return stats.Average(sums, usesGeometricMean(rows))
}

// seriesIndex finds the parts of a series without a linear search, because imported
// benchmarks can have thousands of parts.
type seriesIndex struct {
	operations map[Part]int // by Part.Key
	phases     map[string]int
	rows       map[string][]*Row // by phase
}

// Narrowed returns a copy of a series whose results are computed from only some of its rows.
func (w *Workload) Narrowed(s *Series, rows []*Row) *Series {
	narrowed := *s
	narrowed.Rows = rows
	narrowed.Runs = len(RunsOf(rows))
	narrowed.summarize(w.Phases, slices.ContainsFunc(s.Operations, func(o Operation) bool { return o.Latency != nil }))
	narrowed.Faults = w.faultImpacts(rows)
	if s.All != nil {
		narrowed.All = new(operation(Part{}, Totals(rows), false))
	}
	return &narrowed
}

// summarize computes the operations and the phases of a series from its rows.
func (s *Series) summarize(phases []string, latency bool) {
	s.Operations = nil
	s.Phases, s.Groups = nil, nil
	s.index = seriesIndex{map[Part]int{}, map[string]int{}, rowsByPhase(s.Rows)}
	for i, of := range selection.GroupBy(s.Rows, "phase", selection.ClientGroup, "op") {
		s.index.operations[of.Rows[0].Part()] = i
		s.Operations = append(s.Operations, operation(of.Rows[0].Part(), of.Rows, latency))
	}
	for i, phase := range phases {
		s.index.phases[phase] = i
		s.Phases = append(s.Phases, phaseOf(phase, s.index.rows[phase]))
		s.Groups = append(s.Groups, groupsOf(phase, s.index.rows[phase])...)
	}
}

// InPhase returns the rows of one phase.
func (s *Series) InPhase(phase string) []*Row { return s.index.rows[phase] }

func rowsByPhase(rows []*Row) map[string][]*Row {
	of := map[string][]*Row{}
	for _, g := range selection.GroupBy(rows, "phase") {
		of[g.Values[0]] = g.Rows
	}
	return of
}
