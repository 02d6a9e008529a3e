package comparison

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Comparison holds the aggregated results of the selected runs.
type Comparison struct {
	Selection   string              `json:"selection,omitempty"`
	Missing     []selection.Missing `json:"-"`                  // selection terms that no run matches
	Selected    int                 `json:"selected"`           // number of runs, complete or not
	Compared    int                 `json:"compared"`           // number of runs
	LeftOut     string              `json:"left_out,omitempty"` // which complete runs are excluded, and how to include them
	Absent      []string            `json:"absent,omitempty"`   // workloads whose selected runs were all excluded, and why
	From        time.Time           `json:"from"`               // From and Until are the start times of the first and last selected runs
	Until       time.Time           `json:"until"`
	Interval    string              `json:"interval"` // names the interval that is shown with the values
	Workloads   []*Workload         `json:"-"`        // package conclusion prints them with their summaries
	Setups      []Setup             `json:"setups"`
	Guarantees  []string            `json:"guarantees"`
	Verified    []string            `json:"verified,omitempty"`
	Machines    []string            `json:"machines"`
	RunWarnings []string            `json:"run_warnings,omitempty"` // deduplicated; from the compared runs, or from all selected runs if none is compared
	// Caveats holds all warnings in structured form, the most severe first. It includes the
	// warnings in Absent, in [Workload.Warnings], and in the untruncated RunWarnings.
	// Those about the differences between sides are stored with the differences instead.
	Caveats []Caveat `json:"caveats,omitempty"`
	// Targets is set by [targetcheck.Judge].
	Targets []TargetResult `json:"targets,omitempty"`

	SelectedRuns []*Run                          `json:"-"` // complete or not
	Rejected     []*Run                          `json:"-"` // by targets; see Comparison.RestoreSeverities
	Corrupt      []Caveat                        `json:"-"` // about the selected runs that could not be read
	Definitions  map[string]*workload.Definition `json:"-"`
	Required     *Requirements                   `json:"-"`
	Failed       [][]*Run                        `json:"-"` // the runs of each workload in which every run failed

	GateInput    *Measured   `json:"-"` // nil unless the runs were read for thresholds
	Unreconciled []*Workload `json:"-"` // with all selected runs; nil if Workloads has them
}

// Stores returns the names of the stores that are compared.
func (c *Comparison) Stores() []string {
	names := map[string]bool{}
	for _, l := range c.Workloads {
		for _, s := range l.Series {
			names[s.Store] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// Refs returns the comma-separated name@version of all workloads.
func (c *Comparison) Refs() string {
	var refs []string
	for _, l := range c.Workloads {
		refs = append(refs, l.Ref())
	}
	return strings.Join(refs, ", ")
}

func (c *Comparison) HasBothSides(side func(run int64) int) bool {
	return slices.ContainsFunc(c.Workloads, func(l *Workload) bool {
		return slices.ContainsFunc(l.Runs, func(r *Run) bool { return side(r.ID) != side(l.Runs[0].ID) })
	})
}

// SharesSeries reports whether a series has runs on both sides.
func (c *Comparison) SharesSeries(side func(run int64) int) bool {
	for _, l := range c.Workloads {
		for _, r := range l.Runs {
			if side(r.ID) != side(l.Series[r.GroupIndex].Rows[0].ID) {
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
	for _, l := range c.Workloads {
		for _, run := range l.Runs {
			ids = append(ids, run.Experiment)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// LostNodes reports whether a compared run lost a node. Nothing is ranked in that case.
func (l *Workload) LostNodes() bool {
	return slices.ContainsFunc(l.Runs, func(r *Run) bool { return r.LostNodes > 0 })
}

// TargetResult is the result of one absolute target for one series. It passes only if every
// run of the series meets the target.
type TargetResult struct {
	Workload string      `json:"workload"` // name@version
	Series   string      `json:"series"`
	Target   string      `json:"target"`
	Result   string      `json:"result"` // TargetPass, TargetFail or TargetNotJudged
	Metric   string      `json:"metric"`
	Unit     metric.Unit `json:"unit"`
	Limit    float64     `json:"limit"`
	Worst    *float64    `json:"worst,omitempty"`    // the worst value in any run; nil if there is none
	AtLeast  bool        `json:"at_least,omitempty"` // Worst is a lower bound, such as the ceiling of a rate search
	Where    string      `json:"where,omitempty"`    // the phase, group and operation that had the worst value
	Runs     int         `json:"runs"`
	Met      int         `json:"met"`              // the number of runs that met the target
	Reason   string      `json:"reason,omitempty"` // why a run has no value, or was not judged

	Remedy   string  `json:"-"` // if the target was not judged
	Judged   *[]*Run `json:"-"` // a pointer, which keeps the type comparable
	Required string  `json:"-"` // the target in words, if the user required it rather than the workload
}
