package comparison

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Comparison holds the aggregated results of the selected runs.
type Comparison struct {
	Selection   string
	Missing     []selection.Missing // selection terms that no run matches
	Selected    int                 // number of runs, complete or not
	Compared    int                 // number of runs
	LeftOut     string              // which complete runs are excluded, and how to include them
	Absent      []string            // workloads whose selected runs were all excluded, and why
	From        time.Time           // From and Until are the start times of the first and last selected runs
	Until       time.Time
	Interval    string      // names the interval that is shown with the values
	Workloads   []*Workload // package concluded adds their summaries
	Setups      []Setup
	Guarantees  []string
	Verified    []string
	Machines    []string
	RunWarnings []string // deduplicated; from the compared runs, or from all selected runs if none is compared
	// Caveats holds all warnings in structured form, the most severe first. It includes the
	// warnings in Absent, in [Workload.Warnings], and in the untruncated RunWarnings.
	// Those about the differences between sides are stored with the differences instead.
	Caveats []Caveat
	// Targets is set by [targetcheck.Judge].
	Targets []TargetResult

	SelectedRuns []*ComparedRun // complete or not
	Rejected     []*ComparedRun // by targets; see Comparison.RestoreSeverities
	Corrupt      []Caveat       // about the selected runs that could not be read
	Definitions  map[string]*workload.Definition
	Required     *Requirements

	GateInput    *Measured   // nil unless the runs were read for thresholds
	Unreconciled []*Workload // with all selected runs; nil if Workloads has them
}

// Stores returns the names of the stores that are compared.
func (c *Comparison) Stores() []string {
	names := map[string]bool{}
	for _, w := range c.Workloads {
		for _, s := range w.Series {
			names[s.Store] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// Refs returns the comma-separated name@version of all workloads.
func (c *Comparison) Refs() string {
	return strings.Join(moreslices.Map(c.Workloads, (*Workload).Ref), ", ")
}

// HasBothSides reports whether some workload has runs on both sides. `side` maps a run's ID to its side.
func (c *Comparison) HasBothSides(side func(run int64) int) bool {
	return slices.ContainsFunc(c.Workloads, func(w *Workload) bool {
		return slices.ContainsFunc(w.Runs, func(r *ComparedRun) bool { return side(r.ID) != side(w.Runs[0].ID) })
	})
}

// SharesSeries reports whether a series has runs on both sides.
func (c *Comparison) SharesSeries(side func(run int64) int) bool {
	for _, w := range c.Workloads {
		for _, r := range w.Runs {
			if side(r.ID) != side(w.Series[r.GroupIndex].Rows[0].ID) {
				return true
			}
		}
	}
	return false
}

// SelectedOf counts the selected runs of each experiment, complete or not.
func (c *Comparison) SelectedOf() map[int64]int {
	counts := map[int64]int{}
	for _, r := range c.SelectedRuns {
		counts[r.Experiment]++
	}
	return counts
}

// Experiments returns the sorted ids of the compared runs' experiments.
func (c *Comparison) Experiments() []int64 {
	var ids []int64
	for _, w := range c.Workloads {
		for _, run := range w.Runs {
			ids = append(ids, run.Experiment)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Significance is the significance level: the accepted false positive rate.
const Significance = 1 - stats.Confidence

// WhyEmpty explains why there is nothing to compare.
func (c *Comparison) WhyEmpty() string {
	switch {
	case c.LeftOut != "":
		return c.LeftOut
	case c.Selected == 1:
		return "the selected run is not complete: `benchctl runs` shows its state"
	}
	return fmt.Sprintf("none of the %s is complete: `benchctl runs` shows their states", format.Count(c.Selected, "selected run"))
}
