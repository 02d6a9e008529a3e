package comparison

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
)

// RunDesign is what the design of its experiment means for one run.
type RunDesign struct {
	Cluster int64        // the ID of the first run on the run's cluster; 0 unless clusters were reused
	Planned *PlannedSide // nil unless the experiment ran until it was decided
	Looks   []int        // see design.RunTerms.EarlierLooks
	// Adaptive is the most repeats that an experiment with a budget allowed for the run's combination, or 0.
	Adaptive int
	// Budget is set if the experiment repeated until its headline was decided.
	Budget time.Duration
	// Pace is set if the experiment had a budget for its repeats.
	Pace *design.Pace
	// MeasureFor, Once and ShowsTrend are copied from the plan: see design.RunTerms.
	MeasureFor time.Duration
	Once       bool
	ShowsTrend bool
	// WarmCluster, ShortWarmUp and DefaultWarmUp say which of benchctl's own warm-ups the run had: see design.RunTerms.ClusterWarmUp.
	WarmCluster   bool
	ShortWarmUp   bool
	DefaultWarmUp bool
	// SkippedOn lists the stores on which the plan skips the run's workload, because they cannot run it.
	SkippedOn []string
	// Unreached is the planned repeats of the unfinished extension that added the run, or 0.
	Unreached int
	// Replaced means that a later attempt at the same planned run is selected too.
	Replaced bool
	// Cancelled means that the run has no result, and its extension was ended before it.
	Cancelled bool
}

// PlannedSide is one combination of an experiment that ran until it was decided.
type PlannedSide struct {
	Test       *SequentialTest
	Comparison string         // equal for the two sides of a pair
	Deployment string         // equal for sides that share a reused cluster; empty if it has none
	Partial    bool           // the selection omits some of its results
	Runs       []*ComparedRun // the selected runs
	Repeats    int            // in the plan
}

// SequentialTest is the stopping rule of one experiment.
type SequentialTest struct {
	Looks  stats.Looks // empty if the plan's workloads cannot be read
	Margin float64
	Max    int // the maximum number of blocks
}

// noteDesign attaches the design of its experiment to a run.
func (r *ComparedRun) noteDesign(d RunDesign) {
	r.RunDesign = d
	if d.Planned != nil && !d.Replaced {
		d.Planned.Runs = append(d.Planned.Runs, r)
	}
}
