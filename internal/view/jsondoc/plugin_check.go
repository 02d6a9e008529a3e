package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// CheckResult is the result of one case.
type CheckResult struct {
	Case     string               `json:"case"`
	Function conformance.Function `json:"function"`
	Verdict  conformance.Verdict  `json:"verdict"`
	Proven   string               `json:"proven,omitempty"`  // short summary of the proven behaviour
	Detail   string               `json:"detail,omitempty"`  // test details, or the reason for the failure
	Suspect  string               `json:"suspect,omitempty"` // the driver's fields or methods to change after a failure
	Took     time.Duration        `json:"took_ns"`
	History  []CheckStep          `json:"history,omitempty"` // operations that show the failure
	Picture  string               `json:"picture,omitempty"` // the file that shows the failure
}

// NewCheckResult copies the documented fields of a [conformance.Result].
func NewCheckResult(r conformance.Result) CheckResult {
	return CheckResult{
		Case:     r.Case,
		Function: r.Function,
		Verdict:  r.Verdict,
		Proven:   r.Proven,
		Detail:   r.Detail,
		Suspect:  r.Suspect,
		Took:     r.Took,
		History:  moreslices.Map(r.History, newCheckStep),
		Picture:  r.Picture,
	}
}

// CheckStep is one operation of a history that shows a failure.
type CheckStep struct {
	Session   int           `json:"session"`
	From      time.Duration `json:"from_ns"` // since the store was opened
	To        time.Duration `json:"to_ns"`
	Operation string        `json:"operation"`
	Key       string        `json:"key,omitempty"`
	Value     string        `json:"value,omitempty"`
	Answer    string        `json:"answer"`
}

func newCheckStep(s conformance.Step) CheckStep { return CheckStep(s) }
