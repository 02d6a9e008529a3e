package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
)

// Workload holds the results of a workload, and what has been concluded from them.
type Workload struct {
	Name     string `json:"workload"`
	Version  int    `json:"version"`
	SHA256   string `json:"sha256"`
	Compared int    `json:"compared"` // number of runs
	// From and `until` are the start times of the first and last runs
	From        time.Time        `json:"from"`
	Until       time.Time        `json:"until"`
	Interval    string           `json:"interval"`
	Keys        []string         `json:"keys"`            // the keys that distinguish the series
	Answers     workload.Answers `json:"answers"`         // the primary metrics
	Bound       string           `json:"bound,omitempty"` // the rate search's latency target, if equal in all runs
	Parts       []Part           `json:"parts"`
	Phases      []string         `json:"phases"`
	Faults      []Part           `json:"faults,omitempty"` // injected faults; `Part.op` is ACTION:TARGET
	Series      []*Series        `json:"series"`
	Guarantees  []string         `json:"guarantees"`
	Verified    []string         `json:"verified,omitempty"`
	Warnings    []string         `json:"warnings,omitempty"`     // computed from the results
	RunWarnings []string         `json:"run_warnings,omitempty"` // recorded with the runs
	// `warnings` and `run_warnings` in structured form, the most severe first
	Caveats    []Caveat              `json:"caveats,omitempty"`
	WatchStart comparison.WatchStart `json:"watch_start,omitempty"` // the time from which the watch delays count
	Params     map[string]Param      `json:"params,omitempty"`      // set only on request
	// Pipelining describes the requests in flight per session, if threads shared sessions.
	Pipelining string `json:"pipelining,omitempty"`
	// Unfinished is set if the conclusion rests on an experiment that has runs left.
	Unfinished *Unfinished `json:"unfinished,omitempty"`
	Summary    *Summary    `json:"summary,omitempty"`
}

// NewWorkload copies the documented fields of a [concluded.Workload].
func NewWorkload(w *concluded.Workload) *Workload {
	if w == nil {
		return nil
	}
	return &Workload{
		Name:        w.Name,
		Version:     w.Version,
		SHA256:      w.SHA256,
		Compared:    w.Compared,
		From:        w.From,
		Until:       w.Until,
		Interval:    w.Interval,
		Keys:        w.Keys,
		Answers:     w.Answers,
		Bound:       w.Bound,
		Parts:       moreslices.Map(w.Parts, newPart),
		Phases:      w.Phases,
		Faults:      moreslices.Map(w.Faults, newPart),
		Series:      moreslices.Map(w.Series, newSeries),
		Guarantees:  w.Guarantees,
		Verified:    w.Verified,
		Warnings:    w.Warnings,
		RunWarnings: w.RunWarnings,
		Caveats:     moreslices.Map(w.Caveats, newCaveat),
		WatchStart:  w.WatchStart,
		Params:      mapValues(w.Params, newParam),
		Pipelining:  w.Pipelining,
		Unfinished:  newUnfinished(w.Unfinished),
		Summary:     NewSummary(w.Summary),
	}
}

// Param describes a workload parameter.
type Param struct {
	Help string        `json:"help,omitempty"`
	Unit workload.Unit `json:"unit,omitempty"`
}

func newParam(p comparison.Param) Param { return Param(p) }

// Part identifies one operation in one measured phase, or in one client group of that phase.
type Part struct {
	Phase string `json:"phase"`
	Group string `json:"group,omitempty"`
	Op    string `json:"op"`
	Name  string `json:"name"` // prefixed with its phase if it occurs in several
}

func newPart(p comparison.Part) Part { return Part(p) }

// Series is a group of runs that differ only in when they ran.
type Series struct {
	Name       string      `json:"name"`
	Store      string      `json:"store"`
	Values     []string    `json:"values"` // one for each of `Workload.keys`
	Runs       int         `json:"runs"`
	Operations []Operation `json:"operations"`
	All        *Operation  `json:"all,omitempty"` // the sum over a mixed phase; it has no latency
	Phases     []Phase     `json:"phases,omitempty"`
	Groups     []Phase     `json:"groups,omitempty"` // the phases, split by client group
	Faults     []Fault     `json:"faults,omitempty"`
}

func newSeries(s *comparison.Series) *Series {
	if s == nil {
		return nil
	}
	return &Series{
		Name:       s.Name,
		Store:      s.Store,
		Values:     s.Values,
		Runs:       s.Runs,
		Operations: moreslices.Map(s.Operations, newOperation),
		All:        optional(s.All, newOperation),
		Phases:     moreslices.Map(s.Phases, newPhase),
		Groups:     moreslices.Map(s.Groups, newPhase),
		Faults:     moreslices.Map(s.Faults, newFault),
	}
}

// Operation is the result of one operation in a series, averaged over its runs.
type Operation struct {
	Phase      string         `json:"phase,omitempty"`
	Group      string         `json:"group,omitempty"`
	Op         string         `json:"op,omitempty"`
	Ops        int64          `json:"ops"`    // successful operations in all runs
	Errors     int64          `json:"errors"` // failed operations in all runs
	Throughput stats.Estimate `json:"throughput"`
	PerThread  stats.Estimate `json:"throughput_per_thread"`
	Latency    *Latency       `json:"latency,omitempty"` // absent unless requested and some operation succeeded
}

func newOperation(o comparison.Operation) Operation {
	return Operation{
		Phase:      o.Phase,
		Group:      o.Group,
		Op:         o.Op,
		Ops:        o.Ops,
		Errors:     o.Errors,
		Throughput: o.Throughput,
		PerThread:  o.PerThread,
		Latency:    newLatency(o.Latency),
	}
}

// Latency holds the averages of per-run latency percentiles of successful operations, in nanoseconds, and the largest
// maximum. A percentile is empty if any run has too few samples for it.
type Latency struct {
	P50  stats.Estimate `json:"p50_ns"`
	P90  stats.Estimate `json:"p90_ns"`
	P99  stats.Estimate `json:"p99_ns"`
	P999 stats.Estimate `json:"p999_ns"`
	Max  stats.Estimate `json:"max_ns"`
}

func newLatency(l *comparison.Latency) *Latency { return (*Latency)(l) }

// Phase is the result of one measured phase of a series, over all operations.
type Phase struct {
	Name       string         `json:"phase"`
	Group      string         `json:"group,omitempty"` // set in `Series.groups`
	Throughput stats.Estimate `json:"throughput"`
	Offered    stats.Estimate `json:"offered"` // arrivals per second in an open loop
	// the rate search's result; 0 if no rate met the latency target
	Rate      stats.Estimate `json:"rate"`
	Searches  int            `json:"searches,omitempty"`
	Found     int            `json:"found,omitempty"`      // the number of searches that found a rate
	AtCeiling int            `json:"at_ceiling,omitempty"` // the number of searches that never missed the target
}

func newPhase(r comparison.PhaseResult) Phase {
	return Phase{
		Name:       r.Name,
		Group:      r.Group,
		Throughput: r.Throughput,
		Offered:    r.Offered,
		Rate:       r.Rate,
		Searches:   r.Searches,
		Found:      r.Found,
		AtCeiling:  r.AtCeiling,
	}
}

// Fault is the impact of one kind of fault in one phase of a series. Each estimate is the median of the runs' medians. An
// outage or a recovery that never ended counts as infinite, and an infinite median gives no estimate.
type Fault struct {
	Phase   string         `json:"phase"`
	Fault   string         `json:"fault"` // ACTION:TARGET, such as kill:leader
	Runs    int            `json:"runs"`
	Faults  int            `json:"faults"`   // the total over all runs
	Silent  int            `json:"silent"`   // faults after which no write was acknowledged
	NotBack int            `json:"not_back"` // faults after which throughput did not recover
	Outage  stats.Estimate `json:"outage_ns"`
	// the longest gap between writes before the fault; empty if the fault came too early
	Before    stats.Estimate `json:"outage_before_ns"`
	OfThread  stats.Estimate `json:"thread_outage_ns"` // the outage of the thread that waited longest
	FirstAck  stats.Estimate `json:"first_ack_ns"`
	Recovered stats.Estimate `json:"recovered_ns"`
	LostOps   stats.Estimate `json:"lost_ops"`
	// `lost_ops` divided by the pre-fault throughput, which makes fast and slow stores comparable
	LostTime stats.Estimate `json:"lost_time_ns"`
	Done     stats.Estimate `json:"done_ns"` // the duration of a maintenance operation; empty for other faults
	Restart  stats.Estimate `json:"restart_ns,omitzero"`
	CatchUp  stats.Estimate `json:"catch_up_ns,omitzero"`
	Stall    stats.Estimate `json:"stall_ns,omitzero"`
	// NoFailover counts the faults that were held to their limit without a write being acknowledged. They are also `silent`.
	NoFailover int `json:"no_failover,omitempty"`
	// LeaderChanges is the highest number of leader changes in the phase of any run. It is absent unless the servers'
	// metrics show it for every run.
	LeaderChanges    *int   `json:"leader_changes,omitempty"`
	FailureDetection string `json:"failure_detection,omitempty"` // the store's setting, if it is known
	// OutageIsTimeout and `thread_outage_is_timeout` report whether `outage_ns` and `thread_outage_ns` reflect the operation
	// timeout rather than the store.
	OutageIsTimeout   bool `json:"outage_is_timeout,omitempty"`
	OfThreadIsTimeout bool `json:"thread_outage_is_timeout,omitempty"`
}

func newFault(i comparison.FaultImpact) Fault {
	return Fault{
		Phase:             i.Phase,
		Fault:             i.Fault,
		Runs:              i.Runs,
		Faults:            i.Faults,
		Silent:            i.Silent,
		NotBack:           i.NotBack,
		Outage:            i.Outage,
		Before:            i.Before,
		OfThread:          i.OfThread,
		FirstAck:          i.FirstAck,
		Recovered:         i.Recovered,
		LostOps:           i.LostOps,
		LostTime:          i.LostTime,
		Done:              i.Done,
		Restart:           i.Restart,
		CatchUp:           i.CatchUp,
		Stall:             i.Stall,
		NoFailover:        i.NoFailover,
		LeaderChanges:     i.LeaderChanges,
		FailureDetection:  i.FailureDetection,
		OutageIsTimeout:   i.OutageIsTimeout,
		OfThreadIsTimeout: i.OfThreadIsTimeout,
	}
}

// Metric is a per-run result by which sides are compared.
type Metric struct {
	Name   string      `json:"metric"`
	Unit   metric.Unit `json:"unit"`
	Better string      `json:"better"` // higher or lower; empty if that is unknown
}

func newMetric(m comparison.RunMetric) Metric {
	return Metric{
		Name:   m.Name,
		Unit:   m.Unit,
		Better: m.Better,
	}
}
