package finding

import (
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Criterion says what a verdict is about.
type Criterion int

// The criteria.
const (
	ByThresholds Criterion = iota
	ByTargets
	ByCapacity
)

// Verdict is the finding of a gate, of absolute targets or of a capacity search.
type Verdict struct {
	Status    judge.Status
	Criterion Criterion
	Title     string // names what was judged; may be empty
	OverTime  bool   // the baselines are earlier results of the same series

	Suspects int      // the results that are significantly worse, but possibly within their threshold
	Excused  int      // the results or series that have nothing to be compared with
	Failures string   // describes the worst case of failed operations
	Ungated  string   // names a result that is worse, and has no threshold
	Accepted []string // the guarantees in which the sides differ
}

// Headline returns the first line of the verdict.
func (v Verdict) Headline() string {
	text := v.opening()
	if concerns := v.concerns(); len(concerns) > 0 {
		conjunction := ", and "
		if v.Status == judge.Passed {
			conjunction = ", but "
		}
		text += conjunction + strings.Join(concerns, ", and ")
	}
	if v.Title != "" {
		text += ": " + v.Title
	}
	return text
}

var verdictOpenings = map[judge.Status]string{
	judge.Regressed:          "Regression",
	judge.Violated:           "Verification failed",
	judge.Incomplete:         "Incomplete",
	judge.NotJudged:          "Not judged",
	judge.TargetMissed:       "Target missed",
	judge.FailedInconclusive: "Inconclusive",
	judge.TargetNotJudged:    "Target not judged",
	judge.Inconclusive:       "Inconclusive",
}

func (v Verdict) opening() string {
	switch {
	case v.Criterion == ByCapacity && v.Status > judge.Incomplete: // a greater status is better; a search is meant to miss its targets
		return "Capacity"
	case v.Status != judge.Passed:
		return verdictOpenings[v.Status]
	case v.Criterion == ByTargets:
		return "Targets met"
	case v.Ungated != "":
		return "No regression found in the gated results"
	}
	return "No regression found"
}

func (v Verdict) concerns() (clauses []string) {
	if v.Suspects > 0 && !v.Status.Fails() {
		clauses = append(clauses, format.Count(v.Suspects, "result")+" may have regressed")
	}
	switch {
	case v.Excused > 0 && v.OverTime:
		clauses = append(clauses, format.Integer(v.Excused)+" new series could not be judged yet")
	case v.Excused > 0:
		clauses = append(clauses, format.Count(v.Excused, "result")+" could not be compared")
	}
	if v.Failures != "" {
		clauses = append(clauses, v.Failures)
	}
	if v.Ungated != "" && v.Status != judge.Regressed {
		clauses = append(clauses, v.Ungated+" is worse")
	}
	if len(v.Accepted) > 0 {
		clauses = append(clauses, "the sides differ in "+strings.Join(v.Accepted, " and "))
	}
	return clauses
}
