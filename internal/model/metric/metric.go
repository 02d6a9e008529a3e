// Package metric is the registry of metrics. The registry is used by tables, thresholds,
// the `answers` of workloads, charts, exports, shell completion and the web UI.
//
// To add a metric, add an entry to registry.go and a row to docs/reference/metrics.md.
package metric

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Metric defines one metric.
type Metric struct {
	Name    string
	Aliases []string // accepted as input, never printed
	Label   string   // chart axis label
	Short   string   // name used in sentences; defaults to Name
	Heading string   // table column heading; defaults to Short
	Help    string
	Group   Group
	Unit    Unit
	Better  string // Higher or Lower; empty if neither is better
	Scope   Scope
	Percent float64 // 99 for p99; 0 unless the metric is a percentile

	Aggregation Aggregation // defaults to Worst for an Anomaly, and to Median otherwise
	Phrases     Phrases     // read them with [Metric.Phrasing]
	// DetailOf names the anomaly that this metric describes further. A summary states that anomaly,
	// and does not repeat its details.
	DetailOf string
	// Warning is the code of a warning that every run with this anomaly has. It is optional, and lets
	// a summary skip reading the per-phase values of a large archive.
	Warning string
	// Extent names the detail that completes a clause about this anomaly: "by up to 40 ms".
	Extent string

	Additive    bool // the values of a phase's operations can be summed, and a workload's `answers` show the sum
	Peak        bool // the highest level during a phase, as opposed to an amount per operation
	Maximum     bool // the value of several runs is the largest, not an average
	Default     bool // compared by default
	AnswerOnly  bool // can be a workload's primary metric (`answers`), but is not compared on its own
	TargetOnly  bool // can only be used in an absolute target; see [OfTargets]
	FromSamples bool // needs Input.Deviation
	Recorded    bool // needs Input.Values
	Anomaly     bool // measures lost leases or stale reads: often zero, and valid even if a fault made operations fail

	// Needs explains a missing value of a Recorded metric. It completes "NAME needs ...".
	Needs string

	Benchfmt string // the metric's unit in Go's benchmark format; defaults to Name-Unit
	Exported bool   // exported in that format by default

	// Columns lists the columns of the archive's summaries table that Value needs. Only
	// the columns in [Counts] are always read. Metrics in the group [Resources] also get
	// Input.Costs.
	Columns []string
	// Value computes the metric for one run, and reports whether the run has a value.
	Value func(Input) (float64, bool)
	// OfFault is used instead of Value if the metric's scope is [Fault]. It also reports
	// whether the measured period, such as an outage, ended.
	OfFault func(record.Fault) (float64, bool)
	// Actions lists the fault actions that have the metric; nil means all. See [Metric.AppliesTo].
	Actions []string
	// Server is set for a metric of the group [Server]. [Metric.OfServers] replaces its Value.
	Server *Derivation
}

// Input is one operation of one measured phase of a run.
type Input struct {
	*record.Summary
	Run     *record.Run
	Offered map[string]record.Offered // by phase
	Costs   map[string]record.Cost    // by phase
	Values  []record.PhaseValue       // of all phases

	Deviation *Deviation // nil unless the run's evidence was read
}

// Deviation holds the standard deviations of successful operations, in nanoseconds.
type Deviation struct{ Latency, Service float64 }

// The values of Metric.Better.
const (
	Higher = "higher"
	Lower  = "lower"
)

// Order compares two values for sorting the better one first. `better` is [Higher] or [Lower].
func Order(better string, a, b float64) int {
	if better == Higher {
		return cmp.Compare(b, a)
	}
	return cmp.Compare(a, b)
}

// Aggregation says which value of several runs a finding states and a gate judges.
type Aggregation string

// The aggregations.
const (
	Median Aggregation = "median"
	Worst  Aggregation = "worst" // for rare events, which a median would hide
)

// Scope is the granularity of a metric: a run has one value per operation, phase or fault.
type Scope string

// The scopes.
const (
	Operation Scope = "operation"
	Phase     Scope = "phase"
	Fault     Scope = "fault" // each kind of fault in a phase
)

// Group is a family of metrics. Its value is used in chart titles.
type Group string

// The groups.
const (
	Search       Group = "sustainable rate"
	Arrivals     Group = "offered rate"
	Throughput   Group = "throughput"
	PerThread    Group = "throughput per thread"
	Stability    Group = "slowest second"
	Latency      Group = "latency"
	ServiceTime  Group = "service time"
	Faults       Group = "fault impact"
	Resources    Group = "resource usage"
	Disk         Group = "size on disk"
	Server       Group = "server metrics"
	Leases       Group = "lost leases"
	Stale        Group = "stale reads"
	StaleAge     Group = "age of stale reads"
	Errors       Group = "error rate"
	ErrorLatency Group = "latency of failed operations"
)

// Unit is the unit of a metric's values.
type Unit string

// The units.
const (
	PerSecond   Unit = "1/s"
	Nanoseconds Unit = "ns"
	Bytes       Unit = "B"
	Fraction    Unit = "fraction" // from 0 to 1, printed in percent
	Count       Unit = "count"
)

// Format formats a value for a table.
func (u Unit) Format(value float64) string {
	switch u {
	case Nanoseconds:
		return format.Duration(time.Duration(math.Round(value)))
	case Bytes:
		return format.Size(int64(math.Round(value)))
	case Fraction:
		return format.Number(100*value) + " %"
	}
	return format.Number(value)
}

// Legend returns a caption that explains the metric. It returns "" for throughput, latency,
// outage and recovery, which the standard caption covers.
func (m Metric) Legend() string {
	switch m.Group {
	case Search, Arrivals, Throughput, PerThread, Latency:
		return ""
	case Faults:
		if m.Actions == nil {
			return ""
		}
	}
	return m.Short + ": " + m.Help
}

// ServiceTime returns the statistic of a latency metric for the service time instead.
func (m Metric) ServiceTime(in Input) (ns float64, known bool) {
	i := slices.IndexFunc(complete, func(other Metric) bool { return other.Name == "service-"+m.Name })
	if i < 0 {
		return 0, false
	}
	return complete[i].Value(in)
}

// All returns the metrics in the order in which they are shown.
func All() []Metric { return slices.Clone(all) }

// Anomalies returns the metrics that a summary states whenever they are not zero.
func Anomalies() (anomalies []Metric) {
	for i := range all {
		if m := &all[i]; m.Anomaly && m.DetailOf == "" {
			anomalies = append(anomalies, *m)
		}
	}
	return anomalies
}

// Find looks up a metric of the registry by name or alias.
func Find(name string) (Metric, bool) {
	for i := range all {
		if m := &all[i]; m.Name == name || slices.Contains(m.Aliases, name) {
			return *m, true
		}
	}
	return Metric{}, false
}

// Of returns the named metric of the registry or of the servers, or the zero Metric if there is none.
func Of[Name ~string](name Name) Metric {
	m, found := Find(string(name))
	if !found {
		m, _ = findServer(string(name))
	}
	return m
}

// Counts are the columns of summaries that every comparison reads.
var Counts = []string{"ops", "errors", "seconds", "throughput"}

// Percentiles are the columns of summaries that are read for the standard latency tables and charts.
var Percentiles = []string{"p50_ns", "p90_ns", "p99_ns", "p999_ns", "max_ns"}

// OfTargets returns the metrics that an absolute target can limit. Only this function
// returns metrics that are TargetOnly.
func OfTargets() []Metric {
	return moreslices.Filter(complete, func(m Metric) bool { return m.Better != "" })
}

var (
	complete = withDefaults(registry) // includes the metrics that are TargetOnly
	all      = moreslices.Filter(complete, func(m Metric) bool { return !m.TargetOnly })
)

func withDefaults(metrics []Metric) []Metric {
	for i := range metrics {
		m := &metrics[i]
		m.Short = cmp.Or(m.Short, m.Name)
		m.Heading = cmp.Or(m.Heading, m.Short)
		m.Benchfmt = cmp.Or(m.Benchfmt, m.Name+"-"+string(m.Unit))
		if m.Anomaly {
			m.Aggregation = cmp.Or(m.Aggregation, Worst)
		}
		m.Aggregation = cmp.Or(m.Aggregation, Median)
	}
	return metrics
}
