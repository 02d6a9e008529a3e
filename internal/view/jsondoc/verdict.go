package jsondoc

import (
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
)

// Verdict says whether runs have passed their thresholds and targets.
type Verdict struct {
	Status     verdict.Status `json:"status"`
	Experiment int64          `json:"experiment,omitempty"` // set if the criteria are those of an archived experiment
	Headline   string         `json:"headline"`
	Summary    string         `json:"summary,omitempty"` // counts the results
	// Findings says for each workload who meets `targets_required`. Both fields are empty for a gate.
	Findings    []string `json:"findings,omitempty"`
	Required    []string `json:"targets_required,omitempty"`
	Regressions []string `json:"regressions,omitempty"`
	Suspects    []string `json:"suspects,omitempty"` // significantly worse, but possibly within their threshold
	// inconclusive, although the estimate is far beyond the threshold
	FarBeyond []string `json:"far_beyond,omitempty"`
	Ungated   []string `json:"worse_ungated,omitempty"`  // significantly worse, and without a threshold
	Failures  []string `json:"failures,omitempty"`       // failed operations
	Missed    []string `json:"targets_missed,omitempty"` // the targets that did not pass
	Obstacles []string `json:"obstacles,omitempty"`      // what else prevents a pass
	Notes     []string `json:"notes,omitempty"`
	Evidence  []string `json:"evidence,omitempty"` // for the causes of regressions and suspects
	// Bisect is the command that finds the commit of the worst regression, if the sides are two builds of one server.
	Bisect     string      `json:"bisect,omitempty"`
	Capacities []*Capacity `json:"capacities,omitempty"`
	Sizing     *Sizing     `json:"sizing,omitempty"`
}

// NewVerdict copies the documented fields of a [verdict.Verdict].
func NewVerdict(v *verdict.Verdict) *Verdict {
	if v == nil {
		return nil
	}
	return &Verdict{
		Status:      v.Status,
		Experiment:  v.Experiment,
		Headline:    v.Headline,
		Summary:     v.Summary,
		Findings:    v.Findings,
		Required:    v.Required,
		Regressions: v.Regressions,
		Suspects:    v.Suspects,
		FarBeyond:   v.FarBeyond,
		Ungated:     v.Ungated,
		Failures:    v.Failures,
		Missed:      v.Missed,
		Obstacles:   v.Obstacles,
		Notes:       v.Notes,
		Evidence:    v.Evidence,
		Bisect:      v.Bisect,
		Capacities:  moreslices.Map(v.Capacities, newCapacity),
		Sizing:      newSizing(v.Sizing),
	}
}

// Capacity is the result of raising one parameter in steps, for one store and setup.
type Capacity struct {
	Axis     string        `json:"axis"`
	Workload string        `json:"workload"` // name@version
	Store    string        `json:"store"`
	Setup    string        `json:"setup"` // such as "3 nodes"
	Param    string        `json:"param"`
	Unit     workload.Unit `json:"unit,omitempty"` // of the steps' sizes
	Noun     string        `json:"noun,omitempty"` // follows a size in a sentence
	// Carries is the size of the largest step that passed, or null.
	Carries  *float64          `json:"carries"`
	Sentence string            `json:"sentence"`
	Details  []string          `json:"details,omitempty"`
	Measures []CapacityMeasure `json:"measures"`
	Steps    []CapacityStep    `json:"steps"` // in ascending order
}

func newCapacity(c *sizing.Capacity) *Capacity {
	if c == nil {
		return nil
	}
	return &Capacity{
		Axis:     c.Axis,
		Workload: c.Workload,
		Store:    c.Store,
		Setup:    c.Setup,
		Param:    c.Param,
		Unit:     c.Unit,
		Noun:     c.Noun,
		Carries:  c.Carries,
		Sentence: c.Sentence,
		Details:  c.Details,
		Measures: moreslices.Map(c.Measures, newCapacityMeasure),
		Steps:    moreslices.Map(c.Steps, newCapacityStep),
	}
}

// CapacityStep is one value of the raised parameter.
type CapacityStep struct {
	Size   float64           `json:"size"`
	Result sizing.StepResult `json:"result"`
	Runs   []CapacityRun     `json:"runs,omitempty"`
	// Stopped says why a run was not executed to its end, if it lacked time or another resource.
	Stopped string `json:"stopped,omitempty"`
	// Cause and `slow_requests` are set if a sizing experiment judges the runs together. `cause` is empty for a pass.
	Cause string         `json:"cause,omitempty"`
	Slow  []SlowRequests `json:"slow_requests,omitempty"`
}

func newCapacityStep(s sizing.CapacityStep) CapacityStep {
	return CapacityStep{
		Size:    s.Size,
		Result:  s.Result,
		Runs:    moreslices.Map(s.Runs, newCapacityRun),
		Stopped: s.Stopped,
		Cause:   s.Cause,
		Slow:    moreslices.Map(s.Slow, newSlowRequests),
	}
}

// CapacityMeasure is a metric that is reported for every step.
type CapacityMeasure struct {
	Name    string      `json:"name"`
	Metric  string      `json:"metric"`
	Unit    metric.Unit `json:"unit"`
	Target  string      `json:"target,omitempty"`
	Limit   *float64    `json:"limit,omitempty"`
	Primary bool        `json:"primary,omitempty"` // the workload's `answers` name the metric
}

func newCapacityMeasure(m sizing.CapacityMeasure) CapacityMeasure {
	return CapacityMeasure{
		Name:    m.Name,
		Metric:  m.Metric,
		Unit:    m.Unit,
		Target:  m.Target,
		Limit:   m.Limit,
		Primary: m.Primary,
	}
}

// CapacityRun is a run of a step that has completed or failed.
type CapacityRun struct {
	ID     int64             `json:"id"`
	Result sizing.StepResult `json:"result"`
	Cause  string            `json:"cause,omitempty"` // unless the run passed
	// Values holds the worst value of each measure that has one, by name.
	Values map[string]float64 `json:"values,omitempty"`
	Missed []string           `json:"missed,omitempty"` // the names of the measures that missed their targets
}

func newCapacityRun(r sizing.CapacityRun) CapacityRun {
	return CapacityRun{
		ID:     r.ID,
		Result: r.Result,
		Cause:  r.Cause,
		Values: r.Values,
		Missed: r.Missed,
	}
}

// SlowRequests counts the requests of a step that exceeded the limit on a percentile.
type SlowRequests struct {
	Measure  string  `json:"measure"`
	Phase    string  `json:"phase"`
	Class    string  `json:"class"` // reads, writes, an operation such as unlock, or the one that the target names
	Requests int64   `json:"requests"`
	Slow     int64   `json:"slow"`
	Allowed  float64 `json:"allowed"` // the fraction of slow requests that the target allows
	// Low and `high` are the confidence interval of the measured fraction.
	Low  float64 `json:"low"`
	High float64 `json:"high"`
	// Percentile is the percentile over all these requests, if there are enough.
	Percentile *float64 `json:"percentile_ns,omitempty"`
}

func newSlowRequests(r sizing.SlowRequests) SlowRequests { return SlowRequests(r) }
