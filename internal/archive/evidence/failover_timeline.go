package evidence

import (
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Interval is the resolution of a failover's timelines.
const Interval = 250 * time.Millisecond

// longestFailover bounds the memory that an implausible time can take.
const longestFailover = 24 * time.Hour

// Failover describes the clients during one fault. [failover.Clients] explains its counts.
type Failover struct {
	Fault int // its number in the run
	// Observed is the time from the failure until the phase ended, or benchctl brought the leader back.
	Observed      time.Duration
	Disrupted     time.Duration
	Failed        int64
	Hung          int64
	ReadsTimedOut int64
	HasReads      bool
	WithoutReads  time.Duration
	// Writes and Reads hold the latencies of the requests that were due in each [Interval] from First on,
	// which is relative to the failure. A request has succeeded if it was [failover.Served]. An operation
	// that ends another, such as an unlock, counts only if it failed or stalled: quick ones would hide slow locks.
	First         time.Duration
	Writes, Reads []Outcomes
}

// ProbedOutage returns the store's outage, if a phase had a probe. `atLeast` means that the store had not
// recovered when benchctl brought the leader back.
func ProbedOutage(values []record.PhaseValue, phase string) (outage time.Duration, atLeast, known bool) {
	for _, v := range values {
		if v.Phase == phase && (v.Name == metric.StoreOutage || v.Name == metric.StoreOutageAtLeast) {
			outage = max(outage, time.Duration(v.Value))
			atLeast = atLeast || v.Name == metric.StoreOutageAtLeast
			known = true
		}
	}
	return outage, atLeast, known
}

type failoverCollector struct {
	Failover
	begins        time.Duration // First, as an offset from the run start
	clients       *failover.Clients
	writes, reads []outcomesCollector
	countsAllEnds bool
}

// newFailoverCollectors returns a collector for each fault of a phase that had a probe.
func newFailoverCollectors(facts Facts, phase record.Phase) (all []*failoverCollector) {
	outage, atLeast, known := ProbedOutage(facts.Values, phase.Name)
	for _, f := range facts.Faults {
		if !known || f.Phase != phase.Name {
			continue
		}
		observed := phase.Ended - f.Injected
		if atLeast {
			observed = outage
		}
		before := max(f.Injected-phase.Started, 0).Truncate(Interval)
		if max(before, observed) > longestFailover {
			continue
		}
		intervals := (before + max(observed, 0)) / Interval
		all = append(all, &failoverCollector{
			Fault: f.Number, Observed: observed, First: -before,
			begins:  f.Injected - before,
			clients: failover.NewClients(f.Injected, f.Injected+observed, outage, facts.Timeout),
			writes:  make([]outcomesCollector, intervals),
			reads:   make([]outcomesCollector, intervals),

			countsAllEnds: facts.CountsAllEnds,
		})
	}
	return all
}

func (c *failoverCollector) add(samples []sample.Sample, limits Limits) {
	c.clients.Add(samples)
	for _, s := range samples {
		latency := s.End() - s.Intended
		if s.Op.Ends() && !c.countsAllEnds && failover.Served(s) && latency <= int64(load.FailoverStall) {
			continue
		}
		timeline := c.reads
		if s.Op.Writes() {
			timeline = c.writes
		}
		due := time.Duration(s.Intended) - c.begins
		if i := int(due / Interval); s.Op.Origin() != sample.FromWatcher && due >= 0 && i < len(timeline) {
			timeline[i].add(failover.Served(s), latency, limits)
		}
	}
}

func (c *failoverCollector) finish(limits Limits) Failover {
	f := c.Failover
	f.Disrupted = c.clients.Disrupted
	f.Failed = c.clients.Failed
	f.Hung = c.clients.Hung
	f.ReadsTimedOut = c.clients.ReadsTimedOut
	f.WithoutReads, f.HasReads = c.clients.WithoutReads()
	for i := range c.writes {
		f.Writes = append(f.Writes, c.writes[i].finish(limits))
		f.Reads = append(f.Reads, c.reads[i].finish(limits))
	}
	return f
}
