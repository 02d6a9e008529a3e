package comparison

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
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
	// Targets is set by [Comparison.JudgeTargets].
	Targets []TargetResult `json:"targets,omitempty"`

	selected    []*Run   // complete or not
	rejected    []*Run   // by targets; see Comparison.RestoreSeverities
	corrupt     []Caveat // about the selected runs that could not be read
	definitions map[string]*workload.Definition
	required    *requirements
	failed      [][]*Run // the runs of each workload in which every run failed

	gateInput    *Measured   // nil unless the runs were read for thresholds
	unreconciled []*Workload // with all selected runs; nil if Workloads has them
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
