package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Needs selects what a comparison reads in addition to counts and throughput.
type Needs struct {
	Latency bool
	Params  bool // descriptions of workload parameters
	Costs   bool // the servers' resource usage
	Lost    bool // include runs that lost a node if the experiment has no intact run
	Alike   bool // merge workloads that differ only in their faults
	Alone   bool // if only one run is selected, include it in any state
	Listed  bool // use every run, as if the selection listed their numbers
	// OnlyValid omits the results that a warning or failed operations invalidate.
	OnlyValid bool
	// NoScaling saves time by omitting the effects of nodes and threads from the summary of several stores.
	NoScaling bool
	// SinceUpgrade bases a conclusion about listed comparisons of stores on each store's newest version and options.
	SinceUpgrade bool
	// Metrics is a comma-separated list of metrics to read and compare in addition to the
	// default ones. It is not a slice, so that Needs stays comparable.
	Metrics string
	// Targets lists the targets that lead the conclusions and charts, one on each line. They replace
	// those that the experiments required. See [targetcheck.JudgeRequired].
	Targets string

	Gated bool // thresholds apply, so repeats of an experiment are pooled
}

// SideNeeds selects the data needed to compare sides.
var SideNeeds = Needs{Latency: true, Costs: true}

// SideNeedsBy is like [SideNeeds], for sides that are defined by the given keys. If the sides are
// defined by fault or by workload, workloads that differ only in their faults are merged.
func SideNeedsBy(keys ...string) Needs {
	needs := SideNeeds
	needs.Alike = slices.Contains(keys, selection.Fault) || slices.Contains(keys, "workload")
	return needs
}
