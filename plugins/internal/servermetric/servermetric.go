// Package servermetric helps drivers to list their curated server metrics.
package servermetric

import "github.com/benchctl/benchctl/core/driver"

// Unit is the unit in which a server publishes a metric.
type Unit struct {
	name  string // as archived
	scale float64
}

// The units.
var (
	Count        = Unit{}
	Bytes        = Unit{"bytes", 1}
	Seconds      = Unit{"seconds", 1}
	Milliseconds = Unit{"seconds", 1e-3}
	Microseconds = Unit{"seconds", 1e-6}
	Nanoseconds  = Unit{"seconds", 1e-9}
)

// Topic is a group of related metrics.
type Topic string

// The topics.
const (
	Disk       Topic = "disk"
	Batching   Topic = "batching"
	Consensus  Topic = "consensus"
	Requests   Topic = "requests"
	Compaction Topic = "compaction"
	Watches    Topic = "watches"
	Leases     Topic = "leases"
	Network    Topic = "network"
	Snapshots  Topic = "snapshots"
	Storage    Topic = "storage"
	Memory     Topic = "memory"
	Runtime    Topic = "runtime"
)

// Counter returns a metric that only grows. Its label should be a plural or end in "time".
func (t Topic) Counter(name, label string, unit Unit, from ...string) driver.ServerMetric {
	return t.metric("counter", name, label, unit, from)
}

// Index returns a counter that reads a position in the cluster's history, which survives a restart.
func (t Topic) Index(name, label string, from ...string) driver.ServerMetric {
	m := t.Counter(name, label, Count, from...)
	m.Index = true
	return m
}

// Gauge returns a metric that has a current value.
func (t Topic) Gauge(name, label string, unit Unit, from ...string) driver.ServerMetric {
	return t.metric("gauge", name, label, unit, from)
}

// Histogram returns a metric of observations. Its label should name the observed value.
func (t Topic) Histogram(name, label string, unit Unit, from ...string) driver.ServerMetric {
	return t.metric("histogram", name, label, unit, from)
}

func (t Topic) metric(kind, name, label string, unit Unit, from []string) driver.ServerMetric {
	return driver.ServerMetric{Name: name, Kind: kind, Unit: unit.name, Topic: string(t), Label: label, From: from, Scale: unit.scale}
}

// Go returns the runtime metrics that Prometheus's Go client publishes.
func Go() []driver.ServerMetric {
	return []driver.ServerMetric{
		Memory.Counter("allocated_bytes", "bytes allocated", Bytes, "go_memstats_alloc_bytes_total"),
		Memory.Counter("allocations", "allocations", Count, "go_memstats_mallocs_total"),
		Memory.Gauge("heap_bytes", "heap in use", Bytes, "go_memstats_heap_inuse_bytes"),
		Memory.Gauge("resident_bytes", "resident memory", Bytes, "process_resident_memory_bytes"),
		Memory.Counter("gc_cycles", "garbage collections", Count, "go_gc_duration_seconds_count"),
		Memory.Histogram("gc_pause", "GC pause", Seconds, "go_gc_duration_seconds"),
		Runtime.Gauge("goroutines", "goroutines", Count, "go_goroutines"),
		Runtime.Counter("cpu", "server CPU time", Seconds, "process_cpu_seconds_total"),
	}
}

// Sources returns the metrics source of each node of a setup. The function `request`
// receives a node's index, and may return the zero Probe to omit that node.
func Sources(setup driver.Setup, format driver.MetricsFormat, request func(node int) driver.Probe) (sources []driver.MetricsSource) {
	for i, name := range setup.Endpoints {
		if !setup.External {
			name = driver.NodeName(i)
		}
		if p := request(i); p.Address != "" {
			sources = append(sources, driver.MetricsSource{Node: name, Format: format, Request: p})
		}
	}
	return sources
}
