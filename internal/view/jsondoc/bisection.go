package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Bisection is the answer of a bisection. docs/reference/json.md lists the values of Outcome and
// Reason.
type Bisection struct {
	Version  int    `json:"version"`
	ID       string `json:"bisection"` // identifies the bisection
	Headline string `json:"headline"`
	Outcome  string `json:"outcome"`
	Reason   string `json:"reason,omitempty"`
	// Direction is "regression" or "improvement" if the ends differ.
	Direction string      `json:"direction,omitempty"`
	Workload  string      `json:"workload"`
	Store     string      `json:"store"`
	Metric    string      `json:"metric,omitempty"`
	Unit      metric.Unit `json:"unit,omitempty"`
	Phase     string      `json:"phase,omitempty"`
	Group     string      `json:"group,omitempty"`
	Op        string      `json:"op,omitempty"`
	Culprit   *Revision   `json:"culprit,omitempty"`
	Suspects  []Revision  `json:"suspects,omitempty"` // the revisions of a range
	// Ends is the change between the ends. `effect` is the change across the culprit or the suspects, measured in separate
	// runs. Both intervals allow for the interim analyses.
	Ends        *stats.Difference `json:"ends,omitempty"`
	Effect      *stats.Difference `json:"effect,omitempty"`
	Evidence    []Evidence        `json:"evidence,omitempty"`
	Revisions   []Revision        `json:"revisions"` // from the good end to the bad end
	Experiments []int64           `json:"experiments,omitempty"`
	Notes       []string          `json:"notes,omitempty"`
	Details     string            `json:"details,omitempty"` // a command that compares the runs behind `effect`
}

// BisectionPlan says what a bisection will do.
type BisectionPlan struct {
	Version   int               `json:"version"`
	Workload  string            `json:"workload"`
	Store     string            `json:"store"`
	Nodes     int               `json:"nodes"`
	Threads   int               `json:"threads"`
	Params    map[string]string `json:"params"`
	Paired    bool              `json:"paired"`
	Metric    string            `json:"metric,omitempty"`
	Revisions []Revision        `json:"revisions"`
	// FewestRuns is the number of runs that a large, sudden change needs.
	FewestRuns int      `json:"fewest_runs"`
	RunSeconds float64  `json:"run_seconds"` // an estimate
	Notes      []string `json:"notes,omitempty"`
	// DurationUnknown means that `run_seconds` is only a guess.
	DurationUnknown bool `json:"duration_unknown,omitempty"`
}

// Revision is a commit, or a binary from --binaries.
type Revision struct {
	ID      string    `json:"id"` // the commit's hash, or the binary's SHA-256
	Name    string    `json:"name"`
	Subject string    `json:"subject"` // the commit's subject or the binary's path; untrusted
	Date    time.Time `json:"date,omitzero"`
	State   string    `json:"state,omitempty"`
	Skipped string    `json:"skipped,omitempty"` // does-not-build or not-measured
	Cause   string    `json:"cause,omitempty"`   // why it was skipped
	SameAs  string    `json:"same_as,omitempty"` // the name of a revision with the same binary
	// Level is the metric's value, corrected for drift. Its `n` counts rounds.
	Level *stats.Estimate `json:"level,omitempty"`
}
