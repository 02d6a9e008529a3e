package terminal

import (
	"encoding/json"
	"io"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
)

// DocumentVersion is the version of the JSON documents, which
// docs/format/json.md describes.
const DocumentVersion = 1

// Document is the JSON document of runs.
type Document struct {
	Version    int              `json:"version"`
	Experiment int64            `json:"experiment,omitempty"`
	Archive    string           `json:"archive"`
	Decisions  *Decisions       `json:"until_decided,omitempty"` // nil unless the experiment runs until it is decided
	Runs       []record.Account `json:"runs"`

	Targets []comparison.TargetResult `json:"targets,omitempty"`

	Verdict *verdict.Verdict `json:"verdict,omitempty"` // set by run, if the experiment has a gate or targets

	Summary []*summary.Summary `json:"summary,omitempty"` // one per workload; set by run

	OverTime history.Tables `json:"over_time,omitempty"` // set by run, for a rerun, or a suite or a sizing that has run before
}

// WriteJSON prints a document.
func WriteJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}

// Differences is the JSON document of a comparison of sides.
type Differences struct {
	Version     int                       `json:"version"`
	Selection   string                    `json:"selection,omitempty"`
	Differences []*difference.Differences `json:"differences"`
	Compared    *conclusion.Comparison    `json:"compared"` // all runs of all sides
	Verdict     *verdict.Verdict          `json:"verdict,omitempty"`
}

// NewDifferences builds the JSON document of a comparison.
func NewDifferences(all []*difference.Differences, c *conclusion.Comparison) Differences {
	return Differences{DocumentVersion, c.Selection, all, c, c.Verdict}
}

// Self is the JSON document of an A/A test.
type Self struct {
	Version   int                 `json:"version"`
	Selection string              `json:"selection,omitempty"`
	Alarms    []difference.Alarms `json:"false_alarms"`
}

// Plan is the JSON document of a dry run.
type Plan struct {
	Version         int     `json:"version"`
	Name            string  `json:"name,omitempty"`       // the name in the experiment file
	Experiment      int64   `json:"experiment,omitempty"` // the experiment being resumed, if any
	Workload        string  `json:"workload"`             // a comma-separated list if there are several
	Seed            uint64  `json:"seed"`
	ExpectedSeconds float64 `json:"expected_seconds"`          // the estimated duration
	LongestSeconds  float64 `json:"longest_seconds,omitempty"` // the same if every automatic warm-up runs to its maximum
	Runs            any     `json:"runs"`                      // in execution order

	// DurationUnknown means that the duration depends on the stores' speed, so the estimates are only guesses.
	DurationUnknown bool `json:"duration_unknown,omitempty"`

	// Faults describes the faults to inject, with one line for each distinct phase.
	Faults []string `json:"faults,omitempty"`

	Decisions *Decisions            `json:"until_decided,omitempty"` // nil unless the experiment runs until it is decided
	Foresight *difference.Foresight `json:"foresight,omitempty"`     // the power analysis; nil without similar runs or enough repeats
}
