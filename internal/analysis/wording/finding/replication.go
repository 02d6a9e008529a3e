package finding

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Replication has each store's results on every cluster size, with the main setup's threads and settings.
type Replication struct {
	Nodes   []string // in ascending order
	Threads string
	// ByCost means that the nodes shared their cores, so that the results are the CPU time of the busiest node.
	// Throughput would then mostly show how the cores were divided.
	ByCost   bool
	Settings string // those of the main setup, if others were measured too
	// Results has the cost or else the primary metric of each phase. The latency of one thread's writes follows,
	// because the cost leaves out all waiting.
	Results []SizeResults
}

// SizeResults holds one quantity for each store and cluster size.
type SizeResults struct {
	Metric    metric.Metric
	Operation string             // in the singular, such as "write"
	OneThread bool               // the values are not those of the main setup's threads
	Values    [][]stats.Estimate // by store and size
	Narrowed  bool               // the values omit the rounds that some size lacks
}

// The operations of [SizeResults] that have their own phase.
const (
	AWrite = "write"
	ARead  = "read"
)

// Name names the quantity, such as "busiest node's CPU per write".
func (r SizeResults) Name() string {
	switch {
	case r.OneThread:
		return "p50 of one thread's " + r.Operation + "s"
	case r.Metric.Name == metric.NodeCPU:
		return "busiest node's CPU per " + r.Operation
	}
	return r.Operation + " " + r.Metric.Phrasing().Noun
}

// Format formats the value of a store on one size.
func (r SizeResults) Format(store, size int) string {
	e := r.Values[store][size]
	if e.N == 0 {
		return "–"
	}
	return r.Metric.Unit.Format(e.Value)
}

// Known reports whether a store has a value on several sizes.
func (r SizeResults) Known(store int) bool {
	known := moreslices.Filter(r.Values[store], func(e stats.Estimate) bool { return e.N != 0 })
	return len(known) > 1
}

// Stores counts the stores whose values are [SizeResults.Known].
func (r SizeResults) Stores() (n int) {
	for store := range r.Values {
		if r.Known(store) {
			n++
		}
	}
	return n
}

// Explanation says how to read the costs. It has no full stop.
func (r *Replication) Explanation() string {
	return "CPU time is a cost and predicts no throughput, because a disk or the network can be the limit first"
}

// StateRounds says that some rounds were omitted, or returns "". It has no full stop.
func (r *Replication) StateRounds() string {
	if !slices.ContainsFunc(r.Results, func(s SizeResults) bool { return s.Narrowed }) {
		return ""
	}
	return SameRounds("sizes")
}
