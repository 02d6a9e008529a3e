package metric

import "strings"

// recorded completes a metric whose values are archived as a record.PhaseValue under the
// metric's name. `needs` says what a run must have to get a value: see Metric.Needs.
func recorded(m Metric, needs string) Metric {
	m.Scope = Phase
	m.Recorded = true
	m.Needs = needs
	m.Value = func(in Input) (float64, bool) {
		for _, v := range in.Values {
			if v.Phase == in.Phase && v.Name == m.Name {
				return v.Value, true
			}
		}
		return 0, false
	}
	return m
}

// LostLeases is the name of the metric for the fraction of live clients whose lease the store ended.
const LostLeases = "lost-leases"

// SlowestSecond is the name of the metric for the lowest throughput in a whole second of a phase.
const SlowestSecond = "slowest-second"

// CountedOnce is the name of the value that marks a phase whose stored totals follow [sample.Op.InTotal]. Only a
// phase with an operation that ends another has it.
const CountedOnce = "counted-once"

// DiskSize is the name of the metric for the disk space that the largest node's data occupies.
const DiskSize = "disk-size"

// The names of the values from which the limit of a result is named.
const (
	CPUBusy       = "cpu-busy"
	GeneratorBusy = "generator-busy"
	DiskBusy      = "disk-busy"
	CPUThrottled  = "cpu-throttled"
	FsyncTime     = "fsync-time"
	DiskLatency   = "disk-latency"
	RoundTrip     = "round-trip"
	LoadRoundTrip = "load-round-trip" // from the load to an existing cluster
)

// ThroughputRise is the name of the value for the relative change in throughput from the first half of
// a closed-loop phase to the second.
const ThroughputRise = "throughput-rise"

// LeastGroupTime is the name of the value that marks a phase whose client groups have rates over their own time.
// It holds record.Group.Planned.
const LeastGroupTime = "least-group-time"

// CPUBusyOn returns the name of the value for the fraction of a host's cores that a run used.
func CPUBusyOn(host string) string { return CPUBusy + "@" + host }

// The names of the values that a failover phase archives.
const (
	StoreOutage        = "store-outage"          // in nanoseconds
	StoreOutageAtLeast = "store-outage-at-least" // replaces StoreOutage if the store did not recover
	Members            = "members"               // the clients that had an ephemeral key
	MembersLost        = "members-lost"          // those whose key was gone after the phase
	SendBuffer         = "send-buffer"           // in bytes, to which the connections to a paused node were limited
)

// LibraryEvent is the kind of event that reports on the clients of the store's own library in a failover.
const LibraryEvent = "library-clients"

// UnitOfValue returns the unit of a record.PhaseValue. The values that describe the hardware are
// no metrics, because they do not say whether a store is better.
func UnitOfValue(name string) Unit {
	if strings.HasPrefix(name, CPUBusyOn("")) {
		return Fraction
	}
	switch name {
	case CPUBusy, GeneratorBusy, DiskBusy, CPUThrottled, ThroughputRise:
		return Fraction
	case FsyncTime, DiskLatency, RoundTrip, LoadRoundTrip, StoreOutage, StoreOutageAtLeast, LeastGroupTime:
		return Nanoseconds
	case Members, MembersLost:
		return Count
	case SendBuffer:
		return Bytes
	}
	return Of(name).Unit
}

// The names of the metrics of stale reads.
const (
	StaleReads    = "stale-reads"
	Staleness     = "staleness"
	StalenessMax  = "staleness-max"
	BackwardReads = "backward-reads"
)

// checkedReads is Metric.Needs for the metrics of stale reads.
const checkedReads = "verification, and a phase that gets and overwrites the same keys: see the run's event reads-checked"

// freshness completes a metric that describes stale reads further.
func freshness(name, label string, group Group, unit Unit, help string) Metric {
	m := Metric{Name: name, Label: label, Short: label, Help: help, Group: group, Unit: unit, Better: Lower, Anomaly: true, DetailOf: StaleReads}
	return recorded(m, checkedReads)
}
