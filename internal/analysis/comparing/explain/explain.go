// Package explain finds the server metrics and functions that changed most between two
// groups of runs. It has no side effects.
//
// A signal is a quantity with one value per run, such as a counter's increase per
// operation. A signal is evidence if its change is statistically significant and is large
// in both relative and absolute terms.
package explain

import (
	"github.com/benchctl/benchctl/internal/model/profiles"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Phase is one measured phase of one run.
type Phase struct {
	Block              int // runs with the same block were measured close together
	Ops, Reads, Writes float64
	Seconds            float64
	Mean, P99          float64 // latency in seconds; P99 is that of the slowest operation

	Catalog  []record.ServerMetric
	Readings []record.ServerPhase
	Cost     record.Cost
	Profiles map[string]profiles.Table // by kind
}

// Case holds the runs of one configuration and phase. Every run must have at least one
// completed operation.
type Case struct {
	Sides [2][]Phase // the baseline first
}

// Finding is a signal that changed.
type Finding struct {
	Case          int // index of the case
	Name, Topic   string
	Function      bool
	Unit          string  // seconds, bytes, or empty for a count
	Before, After float64 // medians over the repeats
	P             float64 // corrected for the number of signals
	Consequence   bool    // the change in throughput alone could explain this finding
	Text          string
	Related       []Finding // other metrics of the topic that changed in the same case

	score float64
}

func median(values []float64) float64 { return stats.Summarize(values).Value }
