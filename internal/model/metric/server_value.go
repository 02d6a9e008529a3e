package metric

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Servers holds the server metrics of one measured phase of a run. Its methods return NaN for a
// value that is missing, and durations in seconds.
type Servers struct {
	Ops, Reads, Writes float64 // the successful operations of all clients
	Catalog            []record.ServerMetric
	Readings           []record.ServerPhase
	Incomplete         bool // a scrape at a boundary of the phase failed
	Restarted          bool // a node's counters restarted from zero
}

// Missing says why a run has no value of a server metric.
type Missing string

// The reasons.
const (
	NotRecorded      Missing = "it was not recorded"
	Incomplete       Missing = "a scrape of a node failed"
	Restarted        Missing = "a node restarted"
	Uncorrected      Missing = "the cost of scrapes was measured only in other runs; add .raw to the name to include that cost in all runs"
	NothingToMeasure Missing = "the phase had too little of that activity"
)

// OfServers returns the value of a server metric in its unit, or why there is none.
func (m Metric) OfServers(s *Servers) (float64, Missing) {
	metric, statistic := m.Server.Curated, m.Server.Statistic
	switch {
	case s == nil:
		return 0, NotRecorded
	case s.Incomplete:
		return 0, Incomplete
	case math.IsNaN(s.Over(metric.Name, math.Max, Total)),
		!slices.ContainsFunc(s.Catalog, func(own record.ServerMetric) bool {
			return own.Name == metric.Name && own.Kind == metric.Kind && own.Unit == metric.Unit
		}):
		return 0, NotRecorded
	case s.Restarted && metric.Kind == record.Counter && PerOf(metric) != PerPhase:
		return 0, Restarted
	case statistic == Usual && CountsScrapes(metric) && math.IsNaN(s.ScrapeCost(metric.Name)):
		return 0, Uncorrected
	}
	value := s.Value(metric, statistic)
	if metric.Kind == record.Counter {
		value /= s.Denominator(PerOf(metric))
	}
	if metric.Unit == seconds {
		value *= 1e9
	}
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return 0, NothingToMeasure
	}
	return value, ""
}

// Denominator returns the number that a counter is divided by.
func (s *Servers) Denominator(per Per) float64 {
	switch per {
	case PerWrite:
		return s.Writes
	case PerRead:
		return s.Reads
	case PerPhase:
		return 1
	}
	return s.Ops
}

// Value returns a statistic of a curated metric: for a counter its increase in the whole cluster,
// and for a gauge or a histogram that of the node on which it is highest.
func (s *Servers) Value(m record.ServerMetric, statistic Statistic) float64 {
	switch {
	case statistic == Gap:
		return s.gap(m.Name, JobOf(m))
	case statistic == P99:
		return s.Over(m.Name, math.Max, p99)
	case statistic == Peak:
		return s.Over(m.Name, math.Max, func(p record.ServerPhase) float64 { return p.Peak })
	case m.Kind == record.Gauge:
		return s.Over(m.Name, math.Max, Total)
	case m.Kind == record.Histogram:
		return s.Over(m.Name, math.Max, func(p record.ServerPhase) float64 { return p.Value / p.Count })
	case statistic == Raw || !CountsScrapes(m):
		return s.Over(m.Name, s.acrossNodes(m.Name), Total)
	case math.IsNaN(s.ScrapeCost(m.Name)):
		return math.NaN()
	}
	return s.Over(m.Name, s.acrossNodes(m.Name), func(p record.ServerPhase) float64 { return p.Value - s.scrapeCostOf(p) })
}

// ScrapeCost returns the part of a counter's increase that scrapes caused, if that is known for
// every node.
func (s *Servers) ScrapeCost(counter string) float64 {
	known := true
	cost := s.Over(counter, sum, func(p record.ServerPhase) float64 {
		own := s.scrapeCostOf(p)
		known = known && !math.IsNaN(own)
		return own
	})
	if !known {
		return math.NaN()
	}
	return cost
}

func (s *Servers) scrapeCostOf(counter record.ServerPhase) float64 {
	name := counter.Metric + ScrapeSuffix
	for _, p := range s.Readings {
		if p.Node == counter.Node && p.Metric == name {
			return p.Value
		}
	}
	return math.NaN()
}

// Over computes `value` from each node's reading of a metric, and merges the results with
// `combine`. It skips nodes without a value.
func (s *Servers) Over(metric string, combine func(a, b float64) float64, value func(record.ServerPhase) float64) float64 {
	all := math.NaN()
	for _, reading := range s.Readings {
		if reading.Metric != metric {
			continue
		}
		v := value(reading)
		if math.IsNaN(all) {
			all = v
		} else if !math.IsNaN(v) {
			all = combine(all, v)
		}
	}
	return all
}

// Total returns the value of a reading, for [Servers.Over].
func Total(p record.ServerPhase) float64 { return p.Value }

func sum(a, b float64) float64 { return a + b }

const applies = "applies"

// replicated lists the counters of events that every node counts, in a store whose nodes
// all report the log entries that they apply. Other stores count a proposal only on the leader.
var replicated = []string{applies, "proposals", "puts", "leader_changes", "leases_granted", "compacted_keys", "compacted_revisions"}

// acrossNodes returns the function that merges the nodes' values of a counter.
func (s *Servers) acrossNodes(counter string) func(a, b float64) float64 {
	if slices.Contains(replicated, counter) && slices.ContainsFunc(s.Catalog, func(m record.ServerMetric) bool { return m.Name == applies }) {
		return math.Max
	}
	return sum
}

// gap returns the mean time between the pauses of a job, or NaN unless the job has ended.
func (s *Servers) gap(pause, job string) float64 {
	count := func(p record.ServerPhase) float64 { return p.Count }
	if s.Over(job, math.Min, count) == 0 {
		return math.NaN()
	}
	return max(0, s.Over(job, sum, Total)-s.Over(pause, sum, Total)) / s.Over(pause, sum, count)
}

// p99 estimates the 99th percentile of a histogram. Empty buckets are not archived, so p99
// assumes that a bucket's lower bound is at least half of its upper bound.
func p99(p record.ServerPhase) float64 {
	if p.Count < 100 {
		return math.NaN()
	}
	left, low := 0.99*p.Count, 0.0
	for _, b := range p.Buckets {
		low = max(low, b.Le/2)
		if left <= b.Count {
			return low + (b.Le-low)*left/b.Count
		}
		left, low = left-b.Count, b.Le
	}
	return math.NaN()
}
