// Package jsondoc has the documents that commands print with --json. Its structs are the schema, and
// docs/reference/json-fields.md is generated from their comments. Each is filled from the working structs by
// the function below it, so those can change without breaking a user's script. Where both have the same fields,
// that function is a conversion. If it stops compiling, copy the fields one by one.
package jsondoc

import (
	"encoding/json"
	"io"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Version is the version of the JSON documents, which
// docs/reference/json.md describes.
const Version = 1

// Runs is the JSON document of runs.
type Runs struct {
	Version    int              `json:"version"`
	Experiment int64            `json:"experiment,omitempty"`
	Archive    string           `json:"archive"`
	Decisions  *Decisions       `json:"until_decided,omitempty"` // nil unless the experiment runs until it is decided
	Runs       []record.Account `json:"runs"`

	Targets []Target `json:"targets,omitempty"`

	Verdict *Verdict `json:"verdict,omitempty"` // set by run, if the experiment has a gate or targets

	Summary []*Summary `json:"summary,omitempty"` // one per workload; set by run

	OverTime []*OverTime `json:"over_time,omitempty"` // set by rerun, and by a repeated suite or sizing
}

// Write prints a document.
func Write(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}

// Differences is the JSON document of a comparison of sides.
type Differences struct {
	Version     int                    `json:"version"`
	Selection   string                 `json:"selection,omitempty"`
	Differences []*WorkloadDifferences `json:"differences"`
	Compared    *Results               `json:"compared"` // all runs of all sides
	Verdict     *Verdict               `json:"verdict,omitempty"`
}

// NewDifferences builds the JSON document of a comparison.
func NewDifferences(all []*difference.Differences, c *concluded.Comparison) Differences {
	return Differences{
		Version:     Version,
		Selection:   c.Selection,
		Differences: moreslices.Map(all, NewWorkloadDifferences),
		Compared:    NewResults(c),
		Verdict:     NewVerdict(c.Verdict),
	}
}

// SelfTest is the JSON document of an A/A test.
type SelfTest struct {
	Version   int           `json:"version"`
	Selection string        `json:"selection,omitempty"`
	Alarms    []FalseAlarms `json:"false_alarms"`
}

// Plan is the JSON document of a dry run.
type Plan struct {
	Version         int     `json:"version"`
	Name            string  `json:"name,omitempty"`       // from the experiment file
	Experiment      int64   `json:"experiment,omitempty"` // the experiment being resumed, if any
	Workload        string  `json:"workload"`             // a comma-separated list if there are several
	Seed            uint64  `json:"seed"`
	ExpectedSeconds float64 `json:"expected_seconds"`          // the estimated duration
	LongestSeconds  float64 `json:"longest_seconds,omitempty"` // the duration if every automatic warm-up runs to its maximum
	Runs            any     `json:"runs"`                      // in execution order

	// DurationUnknown means that the estimates are only guesses.
	DurationUnknown bool `json:"duration_unknown,omitempty"`

	// Faults describes the faults to inject, with one line for each distinct phase.
	Faults []string `json:"faults,omitempty"`

	Decisions *Decisions `json:"until_decided,omitempty"` // nil unless the experiment runs until it is decided
	Foresight *Foresight `json:"foresight,omitempty"`     // the power analysis; nil without similar runs or enough repeats

	Clusters      []ExistingCluster `json:"existing_clusters,omitempty"`
	MayAddThreads bool              `json:"may_add_threads,omitempty"` // the suite may go on with more threads
}
