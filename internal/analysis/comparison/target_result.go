package comparison

import (
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// TargetResult is the result of one absolute target for one series. It passes only if every
// run of the series meets the target.
type TargetResult struct {
	Workload string      `json:"workload"` // name@version
	Series   string      `json:"series"`
	Target   string      `json:"target"`
	Result   string      `json:"result"` // pass, fail or not judged
	Metric   string      `json:"metric"`
	Unit     metric.Unit `json:"unit"`
	Limit    float64     `json:"limit"`
	Worst    *float64    `json:"worst,omitempty"`    // the worst value in any run; nil if there is none
	AtLeast  bool        `json:"at_least,omitempty"` // Worst is a lower bound, such as the ceiling of a rate search
	Where    string      `json:"where,omitempty"`    // the phase, group and operation that had the worst value
	Runs     int         `json:"runs"`
	Met      int         `json:"met"`              // the number of runs that met the target
	Reason   string      `json:"reason,omitempty"` // why a run has no value, or was not judged

	Label    string          `json:"-"` // the Series for a reader
	Remedy   string          `json:"-"` // if the target was not judged
	Judged   *[]*ComparedRun `json:"-"` // a pointer, which keeps the type comparable
	Required string          `json:"-"` // the target in words, if the user required it rather than the workload
	Words    string          `json:"-"` // the target in words
	// Reference is the worst value that a warning invalidates, or nil. It decides nothing.
	Reference *float64 `json:"-"`
}

// JudgedRuns returns the runs on which the target was judged, or nil.
func (r TargetResult) JudgedRuns() []*ComparedRun {
	if r.Judged == nil {
		return nil
	}
	return *r.Judged
}

// DescribeTarget states a target in words.
func DescribeTarget(t target.Target) string {
	return finding.StateTarget(t.ScopeText(), t.Metric, t.Limit, t.OrEqual)
}
