package comparison

import (
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// TargetResult is the result of one absolute target for one series. It passes only if every
// run of the series meets the target.
type TargetResult struct {
	Workload string // name@version
	Series   string
	Target   string
	Result   string // pass, fail or not judged
	Metric   string
	Unit     metric.Unit
	Limit    float64
	Worst    *float64 // the worst value in any run; nil if there is none
	AtLeast  bool     // Worst is a lower bound, such as the ceiling of a rate search
	Where    string   // the phase, group and operation that had the worst value
	Runs     int
	Met      int    // the number of runs that met the target
	Reason   string // why a run has no value, or was not judged

	Label    string          // the Series for a reader
	Remedy   string          // if the target was not judged
	Judged   *[]*ComparedRun // a pointer, which keeps the type comparable
	Required string          // the target in words, if the user required it rather than the workload
	Words    string          // the target in words
	// Reference is the worst value that a warning invalidates, or nil. It decides nothing.
	Reference *float64
}

// FormatWorst returns the worst value with its unit, or a dash if there is none.
func (r TargetResult) FormatWorst() string {
	if r.Worst == nil {
		return "–"
	}
	text := r.Unit.Format(*r.Worst)
	if r.Unit == metric.PerSecond {
		text += "/s"
	}
	if r.AtLeast {
		return "at least " + text
	}
	return text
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
