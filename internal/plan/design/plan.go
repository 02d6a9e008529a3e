// Package design describes the design of an experiment: its archived plan, which of its runs
// share a cluster or a series, and the kind that decides how many of them are executed. The
// executor and the statistics both take these from here, so they cannot disagree.
package design

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
)

// FirstVersion is the lowest version of the plan format. Later versions only add fields.
const FirstVersion = 1

// defaultWarmUpVersion is the first version that has [RunTerms.DefaultWarmUp].
const defaultWarmUpVersion = 9

// recurringRunsVersion is the first version for which [Plan.ForecastsWholeRepeats] is false.
const recurringRunsVersion = 9

// LatestVersion returns the version with which plans are written. A new dimension raises it, so
// that an older benchctl refuses to resume a plan that it would execute wrongly.
func LatestVersion() int {
	latest := defaultWarmUpVersion
	for _, d := range dimension.All {
		latest = max(latest, d.PlanVersion)
	}
	return latest
}

// Plan is the archived plan of an experiment, which migrations/README.md describes. The plan of
// an import has no runs.
type Plan struct {
	Version int `json:"version"`
	Terms
	Runs []RunTerms `json:"runs"`
	// WorkloadTexts is empty in the plans of 0.15.0 and earlier.
	WorkloadTexts record.WorkloadTexts `json:"workload_texts,omitempty"`
	// Secrets distinguishes the masked values of a setting. By variable, it lists the number of
	// each run's value.
	Secrets map[string][]int `json:"secret_numbers,omitempty"`
	// Unshuffled lists the positions of the first repeat in the order of the spec's lists, from
	// which an extension shuffles further repeats.
	Unshuffled []int `json:"unshuffled,omitempty"`
	// End, unless it is 0, is the position at which an extension was ended. The runs from there on
	// are cancelled, but stay in the plan because the statistics depend on them.
	End int `json:"end,omitempty"`
}

// ForecastsWholeRepeats reports whether the plan's budget expects a repeat to take as long as all runs of the slowest
// one, even those that do not recur. A plan keeps its rule, or an experiment that has ended would have runs left.
func (p *Plan) ForecastsWholeRepeats() bool { return p.Version < recurringRunsVersion }

// IsImport reports whether the plan is that of imported results.
func (p *Plan) IsImport() bool { return len(p.Runs) == 0 }

// ErrBareRuns is returned for a plan of archive schema 1, which is only an array of runs.
var ErrBareRuns = errors.New("the plan is a bare array of runs")

// Decode decodes an archived plan. It does not check that the plan can be executed.
func Decode(document []byte) (*Plan, error) {
	if bytes.HasPrefix(bytes.TrimSpace(document), []byte("[")) {
		return nil, ErrBareRuns
	}
	var p Plan
	if err := json.Unmarshal(document, &p); err != nil {
		return nil, err
	}
	return &p, nil
}

// Encode returns the plan's document. It does not mask secrets.
func (p *Plan) Encode() ([]byte, error) { return json.Marshal(p) }

// MayHaveCriteria reports whether a plan has a gate or targets, or mentions them and is corrupt.
// It decodes only the plans that mention them, because an archive can hold thousands.
func MayHaveCriteria(document []byte) bool {
	mentions := func(field string) bool { return bytes.Contains(document, []byte(field)) }
	if !mentions(`"gate":`) && !mentions(`"require":`) && !mentions(`"capacity":`) && !mentions(`"sizing":`) {
		return false
	}
	p, err := Decode(document)
	return err != nil || p.Kind().Judged || len(p.Require) > 0
}

// CountRuns returns the number of planned runs, or 0 if the plan cannot be decoded.
func CountRuns(document []byte) int {
	p, err := Decode(document)
	if err != nil {
		return 0
	}
	return p.Len()
}
