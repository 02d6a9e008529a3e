package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// Series is the runs that differ only in when they ran.
type Series struct {
	Name       string      `json:"name"`
	Store      string      `json:"store"`
	Values     []string    `json:"values"` // of the keys that tell series apart
	Runs       int         `json:"runs"`
	Operations []Operation `json:"operations"`
	All        *Operation  `json:"all,omitempty"` // of a mix: its operations together, which have no latency
	Phases     []Phase     `json:"phases,omitempty"`
	Faults     []Fault     `json:"faults,omitempty"`
	Rows       []*Row      `json:"-"`

	index seriesIndex
}

// Phase is what a measured phase of a series came to, all operations together.
type Phase struct {
	Name       string         `json:"phase"`
	Throughput stats.Estimate `json:"throughput"`
	Offered    stats.Estimate `json:"offered"` // arrivals a second, of an open loop
	Rate       stats.Estimate `json:"rate"`    // that a search has found; 0 where no rate kept the bound
	Searches   int            `json:"searches,omitempty"`
	Found      int            `json:"found,omitempty"` // of the searches
}

// Operation is what one operation of a series came to: medians of its runs.
type Operation struct {
	Phase      string         `json:"phase,omitempty"`
	Op         string         `json:"op,omitempty"`
	Ops        int64          `json:"ops"`    // that succeeded, in all runs
	Errors     int64          `json:"errors"` // that failed
	Throughput stats.Estimate `json:"throughput"`
	PerThread  stats.Estimate `json:"throughput_per_thread"`
	Latency    *Latency       `json:"latency,omitempty"` // if it was asked for, and any succeeded
	Rows       []*Row         `json:"-"`
}

// Succeeded reports whether any did. Those of runs that benchctl did not measure need not
// be counted.
func (o *Operation) Succeeded() bool {
	return o.Ops > 0 || slices.ContainsFunc(o.Rows, func(r *Row) bool { return r.Origin != nil && r.Throughput > 0 })
}

// Latency is the percentiles of successful operations, in nanoseconds. They are
// those of single runs, of which the median is taken. There is none that the
// operations of any run are too few to carry.
type Latency struct {
	P50  stats.Estimate `json:"p50_ns"`
	P90  stats.Estimate `json:"p90_ns"`
	P99  stats.Estimate `json:"p99_ns"`
	P999 stats.Estimate `json:"p999_ns"`
	Max  stats.Estimate `json:"max_ns"`
}

// of returns a figure, and whether Latency has a field for it. A nil Latency has empty estimates.
func (l *Latency) of(f workload.Figure) (stats.Estimate, bool) {
	if l == nil {
		l = &Latency{}
	}
	e, ok := map[workload.Figure]stats.Estimate{
		workload.FigureP50: l.P50, workload.FigureP90: l.P90, workload.FigureP99: l.P99, workload.FigureP999: l.P999, workload.FigureMax: l.Max,
	}[f]
	return e, ok
}

// Operation finds an operation of the series, or nil.
func (s *Series) Operation(of Part) *Operation {
	if len(s.index.operations) == len(s.Operations) {
		i, known := s.index.operations[[2]string{of.Phase, of.Op}]
		if !known {
			return nil
		}
		if o := &s.Operations[i]; o.Phase == of.Phase && o.Op == of.Op {
			return o
		}
	}
	if i := slices.IndexFunc(s.Operations, func(o Operation) bool { return o.Phase == of.Phase && o.Op == of.Op }); i >= 0 {
		return &s.Operations[i]
	}
	return nil
}

func operation(phase, op string, rows []*Row, latency bool) Operation {
	o := Operation{Phase: phase, Op: op, Throughput: Estimate(rows, Throughput), PerThread: Estimate(rows, (*Row).PerThread), Rows: rows}
	for _, r := range rows {
		o.Ops, o.Errors = o.Ops+r.Ops, o.Errors+r.Errors
	}
	if latency && o.Ops > 0 {
		of := func(f workload.Figure) stats.Estimate { return stats.Summarize(metricOf(f).Values(rows)) }
		o.Latency = &Latency{of(workload.FigureP50), of(workload.FigureP90), of(workload.FigureP99), of(workload.FigureP999), of(workload.FigureMax)}
	}
	return o
}

// Throughput returns the successful operations a second of all threads.
func Throughput(r *Row) float64 { return r.Throughput }

// Estimate summarises a figure of rows, one row a run.
func Estimate(rows []*Row, figure func(*Row) float64) stats.Estimate {
	values := make([]float64, len(rows))
	for i, r := range rows {
		values[i] = figure(r)
	}
	return stats.Summarize(values)
}

// Totals puts the operations of each phase of each run together: how many there
// were and their throughput, which add up because all are counted over the time
// of the phase. Latencies do not add up, so a total has none, and no operation.
// What watchers were told is not among them.
func Totals(rows []*Row) []*Row {
	type part struct {
		run   *Run
		phase string
	}
	var totals []*Row
	at := map[part]*Row{}
	var total *Row // of the row before, which mostly is of the same part
	for _, r := range rows {
		if watched(r.Op) {
			continue
		}
		if total == nil || total.Run != r.Run || total.Phase != r.Phase {
			of := part{r.Run, r.Phase}
			if total = at[of]; total == nil {
				total = &Row{r.Run, &record.Summary{RunID: r.RunID, Phase: r.Phase, Seconds: r.Seconds}}
				at[of] = total
				totals = append(totals, total)
			}
		}
		total.Ops, total.Errors = total.Ops+r.Ops, total.Errors+r.Errors
		total.Throughput += r.Throughput
	}
	return totals
}

// seriesIndex finds the parts of a series without a search: imported benchmarks can have
// thousands. The fields of a Series are exported, so its methods fall back to a search
// if a caller has built or changed it.
type seriesIndex struct {
	operations map[[2]string]int // by phase and operation
	phases     map[string]int
	rows       map[string][]*Row // by phase
	rowCount   int
}

// summarize computes the operations and the phases of a series from its rows.
func (s *Series) summarize(phases []string, latency bool) {
	s.index = seriesIndex{map[[2]string]int{}, map[string]int{}, rowsByPhase(s.Rows), len(s.Rows)}
	for i, of := range selection.GroupBy(s.Rows, "phase", "op") {
		s.index.operations[[2]string(of.Values)] = i
		s.Operations = append(s.Operations, operation(of.Values[0], of.Values[1], of.Rows, latency))
	}
	for i, phase := range phases {
		s.index.phases[phase] = i
		s.Phases = append(s.Phases, phaseOf(phase, s.index.rows[phase]))
	}
}

// inPhase returns the rows of one phase.
func (s *Series) inPhase(phase string) []*Row {
	if s.index.rowCount != len(s.Rows) {
		return rowsByPhase(s.Rows)[phase]
	}
	return s.index.rows[phase]
}

func rowsByPhase(rows []*Row) map[string][]*Row {
	of := map[string][]*Row{}
	for _, r := range rows {
		of[r.Phase] = append(of[r.Phase], r)
	}
	return of
}
