package metric

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// registry defines every metric, in the order in which they are shown.
var registry = []Metric{
	{Name: "rate", Label: "sustainable arrivals/s", Heading: "sustained/s", Help: "highest request rate that met the latency target",
		Phrases: Phrases{Noun: "rate", ChartNoun: "sustainable rate", Zero: "none",
			Verb: "sustains", PluralVerb: "sustain", Than: "the rate of", Leads: "sustains the highest rate"},
		Group: Search, Unit: PerSecond, Better: Higher, Scope: Phase, Benchfmt: "found/s", Exported: true, Value: foundRate},
	{Name: "offered", Label: "arrivals/s offered", Heading: "offered/s", Help: "average request rate of an open loop, all threads together",
		Group: Arrivals, Unit: PerSecond, Scope: Phase, AnswerOnly: true,
		Value: func(in Input) (float64, bool) { o, open := in.Offered[in.Phase]; return o.Rate, open }},
	{Name: "throughput", Label: "ops/s in total", Heading: "all/s", Help: "successful operations per second, all threads together",
		Phrases: Phrases{Noun: "throughput", Quantity: "total throughput",
			Verb: "is", PluralVerb: "are", Than: "as fast as", Leads: "is fastest", Worse: "slower", Better: "faster", Ahead: "as fast"},
		Group: Throughput, Unit: PerSecond, Better: Higher, Scope: Operation, Additive: true, Default: true, Benchfmt: "ops/s", Exported: true,
		Columns: []string{"throughput"}, Value: func(in Input) (float64, bool) { return in.Throughput, true }},
	{Name: "throughput-per-thread", Label: "ops/s per thread", Short: "throughput", Heading: "per thread/s",
		Help:    "successful operations per second per thread",
		Phrases: Phrases{Quantity: "throughput per thread"},
		Group:   PerThread, Unit: PerSecond, Better: Higher, Scope: Operation, AnswerOnly: true,
		Columns: []string{"throughput"}, Value: func(in Input) (float64, bool) { return in.Throughput / float64(max(in.Run.Threads, 1)), true }},
	recorded(Metric{Name: SlowestSecond, Label: "ops/s in the slowest second", Short: "slowest second", Heading: "slowest/s",
		Help:    "fewest successful operations in a whole second",
		Phrases: Phrases{Noun: "throughput in the slowest second"},
		Group:   Stability, Unit: PerSecond, Better: Higher, Benchfmt: "slowest-ops/s"},
		"a complete run that is not paired or imported, and a phase with at least 3 s of constant load"),

	latency(Metric{Name: "p50", Aliases: []string{"median"}, Default: true, Exported: true}, "median", 50, func(in Input) int64 { return in.P50NS }),
	latency(Metric{Name: "p90", Exported: true}, "90th percentile of the", 90, func(in Input) int64 { return in.P90NS }),
	latency(Metric{Name: "p95"}, "95th percentile of the", 95, func(in Input) int64 { return in.P95NS }),
	latency(Metric{Name: "p99", Default: true, Exported: true}, "99th percentile of the", 99, func(in Input) int64 { return in.P99NS }),
	latency(Metric{Name: "p999", Aliases: []string{"p99.9"}, Short: "p99.9", Label: "p99.9 latency", Exported: true},
		"99.9th percentile of the", 99.9, func(in Input) int64 { return in.P999NS }),
	latency(Metric{Name: "max", Label: "maximum latency", Maximum: true, Exported: true}, "maximum", 0, func(in Input) int64 { return in.MaxNS }),
	latency(Metric{Name: "mean"}, "mean", 0, func(in Input) int64 { return in.MeanNS }),

	serviceTime(Metric{Name: "service-p50"}, "median", 50, func(in Input) int64 { return in.ServiceP50NS }),
	serviceTime(Metric{Name: "service-p90"}, "90th percentile of the", 90, func(in Input) int64 { return in.ServiceP90NS }),
	serviceTime(Metric{Name: "service-p95"}, "95th percentile of the", 95, func(in Input) int64 { return in.ServiceP95NS }),
	serviceTime(Metric{Name: "service-p99"}, "99th percentile of the", 99, func(in Input) int64 { return in.ServiceP99NS }),
	serviceTime(Metric{Name: "service-p999", Aliases: []string{"service-p99.9"}, Label: "p99.9 service time"},
		"99.9th percentile of the", 99.9, func(in Input) int64 { return in.ServiceP999NS }),
	serviceTime(Metric{Name: "service-max", Maximum: true}, "maximum", 0, func(in Input) int64 { return in.ServiceMaxNS }),
	serviceTime(Metric{Name: "service-mean"}, "mean", 0, func(in Input) int64 { return in.ServiceMeanNS }),

	{Name: "outage", Aliases: []string{"failover"}, Label: "outage", Help: "the longest time after a fault in which no write was acknowledged",
		Phrases: Phrases{ChartNoun: "outage time", Missing: "longer than the rest of the phase", Unended: "had not resumed writes when the phase ended",
			Verb: "resumes writes", PluralVerb: "resume writes", Than: "as fast as", Leads: "resumes writes first", Ahead: "as fast"},
		Group: Faults, Unit: Nanoseconds, Better: Lower, Scope: Fault, Default: true, OfFault: Outage},
	{Name: "recovery", Label: "recovery time", Short: "recovery time", Heading: "recovery time",
		Help:  "time from a fault until writes and throughput had recovered",
		Group: Faults, Unit: Nanoseconds, Better: Lower, Scope: Fault, Default: true, OfFault: Recovery},
	period(Metric{Name: Restart, Label: "restart time", Short: "restart time", Heading: "restart",
		Help: "time from starting nodes again until they serve clients"},
		func(f record.Fault) time.Duration { return f.Restart }, "kill", "stop", "power"),
	period(Metric{Name: CatchUp, Label: "catch-up time", Short: "catch-up time", Heading: "catch-up",
		Help: "time from starting an empty member until it has caught up"},
		func(f record.Fault) time.Duration { return f.CatchUp }, "replace-member"),
	period(Metric{Name: Stall, Label: "stall", Help: "the longest wait for a write during a maintenance operation"},
		func(f record.Fault) time.Duration { return f.Stall }, "defragment", "snapshot", "compact"),

	{Name: "cpu", Label: "CPU time per operation", Heading: "CPU/op", Help: "CPU time of the servers per operation",
		Group: Resources, Unit: Nanoseconds, Better: Lower, Scope: Phase, Default: true, Benchfmt: "cpu-ns/op", Exported: true,
		Value: perOperation(func(c record.Cost) (float64, bool) { return c.CPUSeconds * 1e9, true })},
	nodeCPU(Metric{Name: NodeCPU, Label: "CPU time per operation of the busiest node", Short: "busiest node's CPU time", Heading: "node CPU/op",
		Help:  "CPU time per operation of the busiest node",
		Group: Resources, Unit: Nanoseconds, Better: Lower, Benchfmt: "node-cpu-ns/op"}),
	{Name: Memory, Label: "memory", Help: "sum of each server's peak memory",
		Phrases: Phrases{ChartNoun: "peak memory"},
		Group:   Resources, Unit: Bytes, Better: Lower, Scope: Phase, Peak: true, Default: true, Exported: true,
		Value: func(in Input) (float64, bool) { c, known := in.Costs[in.Phase]; return float64(c.RSSBytes), known }},
	{Name: "written", Label: "bytes written per operation", Heading: "written/op", Help: "bytes that the servers wrote to storage per operation",
		Group: Resources, Unit: Bytes, Better: Lower, Scope: Phase, Default: true, Benchfmt: "written-B/op", Exported: true,
		Value: perOperation(writtenBytes)},

	recorded(Metric{Name: DiskSize, Label: "size on disk", Short: "size on disk", Heading: "on disk",
		Help:  "disk space of the largest node's data at the end of the phase",
		Group: Disk, Unit: Bytes, Better: Lower}, "a cluster that benchctl deployed, that no paired run shares, and whose nodes' directories can be read"),
	recorded(Metric{Name: LostLeases, Label: "lost leases", Short: "lost leases",
		Help:    "leases or sessions that the store ended although their client was renewing them",
		Phrases: Phrases{Occurred: "%s of the live leases were lost", None: "no live lease was lost"},
		Group:   Leases, Unit: Fraction, Better: Lower, Anomaly: true, Warning: warning.LeasesLost.Code},
		"a phase whose leases could be checked: see the run's warnings"),
	recorded(Metric{Name: StaleReads, Label: "stale reads", Short: "stale reads", Help: "gets that certainly returned an overwritten value",
		Phrases: Phrases{Occurred: "%s of the reads were stale", None: "no read was stale"},
		Group:   Stale, Unit: Fraction, Better: Lower, Anomaly: true, Warning: warning.ReadsStale.Code, Extent: StalenessMax}, checkedReads),
	freshness(BackwardReads, "backward reads", Stale, Fraction, "gets that returned an older value than their thread had read before"),
	freshness(Staleness, "p99 staleness", StaleAge, Nanoseconds, "99th percentile of the time from the overwrite to a stale read"),
	maximum(freshness(StalenessMax, "max staleness", StaleAge, Nanoseconds, "longest time from the overwrite to a stale read")),

	{Name: ErrorRate, Aliases: []string{"error_rate"}, Label: "error rate", Short: "error rate", Help: "failed operations as a percentage of all operations",
		Group: Errors, Unit: Fraction, Better: Lower, Scope: Operation, Benchfmt: "failed/op", Columns: []string{"ops", "errors"},
		Value: func(in Input) (float64, bool) {
			return float64(in.Errors) / float64(max(in.Ops+in.Errors, 1)), in.Ops+in.Errors > 0 && !ErrorsUnknown(in.Run, in.Summary)
		}},
	errorLatency("error-mean", "mean", func(in Input) int64 { return in.ErrorMeanNS }),
	maximum(errorLatency("error-max", "maximum", func(in Input) int64 { return in.ErrorMaxNS })),

	{Name: "achieved", Label: "achieved fraction of the offered rate", Help: "successful operations per second as a percentage of the offered rate",
		Group: Arrivals, Unit: Fraction, Better: Higher, Scope: Phase, TargetOnly: true,
		Value: func(in Input) (float64, bool) {
			rate := in.Offered[in.Phase].Rate
			return in.Throughput / rate, rate > 0
		}},
	deviation("stddev", Latency, func(d *Deviation) float64 { return d.Latency }),
	deviation("service-stddev", ServiceTime, func(d *Deviation) float64 { return d.Service }),
}

func maximum(m Metric) Metric {
	m.Maximum = true
	return m
}

func deviation(name string, of Group, ns func(*Deviation) float64) Metric {
	return Metric{Name: name, Label: "standard deviation of the " + string(of), Help: "standard deviation of the " + string(of) + " of successful operations",
		Group: of, Unit: Nanoseconds, Better: Lower, Scope: Operation, TargetOnly: true, FromSamples: true,
		Value: func(in Input) (float64, bool) {
			if in.Deviation == nil {
				return 0, false
			}
			return ns(in.Deviation), in.Ops > 1
		}}
}

// columnOf returns the column of summaries that holds a duration: service_p99_ns for service-p99.
func columnOf(name string) string { return strings.ReplaceAll(name, "-", "_") + "_ns" }

// latency fills in a latency metric for successful operations. `percent` is 0 unless the
// statistic is a percentile. A percentile has a value only if at least one sample lies
// above it.
func latency(m Metric, statistic string, percent float64, ns func(Input) int64) Metric {
	if m.Label == "" {
		m.Label = m.Name + " latency"
	}
	m.Help, m.Percent = statistic+" latency of successful operations", percent
	m.Group = Latency
	m.Unit = Nanoseconds
	m.Better = Lower
	m.Scope = Operation
	m.Columns = []string{"ops", columnOf(m.Name)}
	// 0 means that an imported run has no such value, or that an optional column was not
	// read.
	standard := slices.Contains(Percentiles, columnOf(m.Name))
	m.Value = func(in Input) (float64, bool) {
		known := ns(in) > 0 || standard && in.Run.Origin == nil
		return float64(ns(in)), known && (Uncounted(in.Run, in.Summary) || in.Ops > 0 && stats.Carries(in.Ops, percent))
	}
	return m
}

// Uncounted reports whether a result was imported without its number of operations. Its latencies are
// shown as stated, but are not judged, because they may rest on too few samples.
func Uncounted(r *record.Run, s *record.Summary) bool {
	return s.Ops == 0 && s.Errors == 0 && r != nil && r.Origin != nil
}

// ErrorsUnknown reports whether a result was imported without its number of failed operations, which is then stored as 0.
// The view `results` has the same rule in SQL.
func ErrorsUnknown(r *record.Run, s *record.Summary) bool {
	imported := r != nil && r.Origin != nil
	return s.Errors == 0 && imported && (s.Ops == 0 || warning.ErrorsUnknown.IsIn(r))
}

// NeedsCount reports whether a metric of an [Uncounted] result cannot be judged.
func (m Metric) NeedsCount() bool { return m.Group == Latency || m.Group == ServiceTime }

// serviceTime is like latency, but measured from the actual start of an operation.
func serviceTime(m Metric, statistic string, percent float64, ns func(Input) int64) Metric {
	if m.Label == "" {
		m.Label = strings.TrimPrefix(m.Name, "service-") + " service time"
	}
	m = latency(m, statistic, percent, ns)
	m.Group, m.Help = ServiceTime, statistic+" service time of successful operations"
	return m
}

func errorLatency(name, statistic string, ns func(Input) int64) Metric {
	return Metric{Name: name, Label: statistic + " latency of errors", Help: statistic + " latency of failed operations",
		Group: ErrorLatency, Unit: Nanoseconds, Better: Lower, Scope: Operation, Columns: []string{columnOf(name)},
		Value: func(in Input) (float64, bool) { return float64(ns(in)), ns(in) > 0 }}
}

// foundRate is the result of a rate search, which is 0 if no rate met the latency target.
func foundRate(in Input) (float64, bool) {
	switch o := in.Offered[in.Phase]; o.Bound {
	case record.BoundKept:
		return o.Rate, true
	case record.BoundBroken:
		return 0, true
	}
	return 0, false
}

// perOperation divides a phase's resource usage by its successful operations.
func perOperation(usage func(record.Cost) (float64, bool)) func(Input) (float64, bool) {
	return func(in Input) (float64, bool) {
		c, known := in.Costs[in.Phase]
		if !known || c.Ops == 0 {
			return 0, false
		}
		value, known := usage(c)
		return value / float64(c.Ops), known
	}
}

func writtenBytes(c record.Cost) (float64, bool) {
	if c.WrittenBytes == nil {
		return 0, false
	}
	return float64(*c.WrittenBytes), true
}

// Memory is the name of the metric for the servers' peak memory.
const Memory = "memory"

// ErrorRate names the fraction of operations that failed.
const ErrorRate = "error-rate"
