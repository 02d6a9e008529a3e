package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Results holds the aggregated results of the selected runs, and what has been concluded from them.
type Results struct {
	Selection string   `json:"selection,omitempty"`
	Selected  int      `json:"selected"`           // number of runs, complete or not
	Compared  int      `json:"compared"`           // number of runs
	LeftOut   string   `json:"left_out,omitempty"` // which complete runs are excluded, and how to include them
	Absent    []string `json:"absent,omitempty"`   // workloads whose selected runs were all excluded, and why
	// From and `until` are the start times of the first and last selected runs
	From       time.Time `json:"from"`
	Until      time.Time `json:"until"`
	Interval   string    `json:"interval"` // names the interval that is shown with the values
	Setups     []Setup   `json:"setups"`
	Guarantees []string  `json:"guarantees"`
	Verified   []string  `json:"verified,omitempty"`
	Machines   []string  `json:"machines"`
	// deduplicated; from the compared runs, or from all selected runs if none is compared
	RunWarnings []string `json:"run_warnings,omitempty"`
	// Caveats holds all warnings in structured form, the most severe first, except those about the differences between sides.
	Caveats   []Caveat    `json:"caveats,omitempty"`
	Targets   []Target    `json:"targets,omitempty"`
	Workloads []*Workload `json:"workloads"`
	// OmittedSearches lists the selected capacity searches and sizing experiments whose runs were left out.
	OmittedSearches []int64 `json:"omitted_searches,omitempty"`
	// Verdict is set if thresholds or targets apply to the runs.
	Verdict *Verdict `json:"verdict,omitempty"`
	// Review is set for a report, if the runs answer several questions, or include the comparison suite or a sizing.
	Review   *Review     `json:"review,omitempty"`
	OverTime []*OverTime `json:"over_time,omitempty"`
	// ExperimentNotes holds the texts from `archive note` by the selected experiment's number.
	ExperimentNotes map[int64]string `json:"experiment_notes,omitempty"`
}

// NewResults copies the documented fields of a [concluded.Comparison].
func NewResults(c *concluded.Comparison) *Results {
	if c == nil {
		return nil
	}
	return &Results{
		Selection:       c.Selection,
		Selected:        c.Selected,
		Compared:        c.Compared,
		LeftOut:         c.LeftOut,
		Absent:          c.Absent,
		From:            c.From,
		Until:           c.Until,
		Interval:        c.Interval,
		Setups:          moreslices.Map(c.Setups, newSetup),
		Guarantees:      c.Guarantees,
		Verified:        c.Verified,
		Machines:        c.Machines,
		RunWarnings:     c.RunWarnings,
		Caveats:         moreslices.Map(c.Caveats, newCaveat),
		Targets:         moreslices.Map(c.Targets, NewTarget),
		Workloads:       moreslices.Map(c.Workloads, NewWorkload),
		OmittedSearches: c.OmittedSearches,
		Verdict:         NewVerdict(c.Verdict),
		Review:          newReview(c.Review),
		OverTime:        moreslices.Map(c.OverTime, NewOverTime),
		ExperimentNotes: c.ExperimentNotes,
	}
}

// Setup is a store as it was deployed for some runs.
type Setup struct {
	Store   string            `json:"store"`
	Version string            `json:"version,omitempty"`
	Nodes   int               `json:"nodes"`
	Runs    int               `json:"runs"`
	Options map[string]string `json:"options,omitempty"` // non-empty options, and added environment variables as env.NAME
}

func newSetup(s comparison.Setup) Setup { return Setup(s) }

// Target is the result of one absolute target for one series. It passes only if every run of the series meets the
// target.
type Target struct {
	Workload string      `json:"workload"` // name@version
	Series   string      `json:"series"`
	Target   string      `json:"target"`
	Result   string      `json:"result"` // pass, fail or not judged
	Metric   string      `json:"metric"`
	Unit     metric.Unit `json:"unit"`
	Limit    float64     `json:"limit"`
	Worst    *float64    `json:"worst,omitempty"` // the worst value in any run; absent if there is none
	// `worst` is a lower bound, such as the ceiling of a rate search
	AtLeast bool   `json:"at_least,omitempty"`
	Where   string `json:"where,omitempty"` // the phase, group and operation that had the worst value
	Runs    int    `json:"runs"`
	Met     int    `json:"met"`              // the number of runs that met the target
	Reason  string `json:"reason,omitempty"` // why a run has no value, or was not judged
}

// NewTarget copies the documented fields of a [comparison.TargetResult].
func NewTarget(r comparison.TargetResult) Target {
	return Target{
		Workload: r.Workload,
		Series:   r.Series,
		Target:   r.Target,
		Result:   r.Result,
		Metric:   r.Metric,
		Unit:     r.Unit,
		Limit:    r.Limit,
		Worst:    r.Worst,
		AtLeast:  r.AtLeast,
		Where:    r.Where,
		Runs:     r.Runs,
		Met:      r.Met,
		Reason:   r.Reason,
	}
}

// Caveat is a warning about a comparison. A caveat is either computed from the results, or is a group of similar
// warnings from individual runs. A group has the severity and values of its worst member.
type Caveat struct {
	record.Warning
	Workload string     `json:"workload,omitempty"` // name@version; empty if it is not about one workload
	Runs     int        `json:"runs,omitempty"`     // the number of runs in a group; 0 for a computed caveat
	Affects  []Affected `json:"affects,omitempty"`  // empty if it is about no particular result
}

func newCaveat(c comparison.Caveat) Caveat {
	return Caveat{
		Warning:  c.Warning,
		Workload: c.Workload,
		Runs:     c.Runs,
		Affects:  moreslices.Map(c.Affects, newAffected),
	}
}

// Affected names results that a caveat applies to. An empty field matches everything.
type Affected struct {
	Workload string          `json:"workload,omitempty"`
	Series   string          `json:"series,omitempty"`
	Phase    string          `json:"phase,omitempty"`
	Group    string          `json:"group,omitempty"`
	Op       string          `json:"op,omitempty"`
	Severity record.Severity `json:"severity"` // may be lower than the caveat's severity
}

func newAffected(a comparison.Affected) Affected { return Affected(a) }
