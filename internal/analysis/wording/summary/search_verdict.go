package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// WithSearchVerdict returns a copy of a workload's summary whose sentences are those of a search's verdict. A warning
// does not invalidate it if the verdict has judged the affected steps nevertheless. The advice on repeats is still about the rankings.
func (s *Summary) WithSearchVerdict(w *comparison.Workload, v *verdict.Verdict) *Summary {
	own := *s
	own.Headline = strings.TrimSuffix(v.Headline, ".")
	own.Targets = strings.Join(v.Findings, " ")
	own.Sentences = []string{own.Headline + "."}
	for _, search := range v.Capacities {
		if search.Workload == w.Ref() {
			own.Sentences = append(own.Sentences, search.Sentence)
		}
	}
	own.Brief = strings.Join(own.Sentences, " ")
	own.Invalid = moreslices.Filter(s.Invalid, func(c comparison.Caveat) bool { return !JudgedDespite(v, c, cmp.Or(s.of, w)) })
	return &own
}

// JudgedDespite reports whether a search has judged every step that a warning of a workload invalidates.
func JudgedDespite(v *verdict.Verdict, c comparison.Caveat, w *comparison.Workload) bool {
	for _, affected := range c.Affects {
		if affected.Severity != record.SeverityInvalid {
			continue
		}
		runs := map[int64]bool{}
		for _, s := range w.Series {
			if affected.Series != "" && affected.Series != s.Name {
				continue
			}
			for _, r := range s.Rows {
				runs[r.RunID] = true
			}
		}
		results := stepResults(v, runs, affected.Phase)
		if len(results) == 0 || slices.Contains(results, sizing.StepNotJudged) {
			return false
		}
	}
	return len(c.Affects) > 0
}

// stepResults returns the results of the steps that a phase of some runs measured. "" means any phase.
func stepResults(v *verdict.Verdict, runs map[int64]bool, phase string) (results []sizing.StepResult) {
	var steps []sizing.CapacityStep
	for _, search := range v.Capacities {
		steps = append(steps, search.Steps...)
	}
	if v.Sizing != nil {
		for _, c := range v.Sizing.Candidates {
			steps = append(steps, stepsOfPhase(c, phase)...)
		}
	}
	for _, step := range steps {
		if slices.ContainsFunc(step.Runs, func(r sizing.CapacityRun) bool { return runs[r.ID] }) {
			results = append(results, step.Result)
		}
	}
	return results
}

// stepsOfPhase returns the steps that a phase measures, or all steps for "". A judged failover counts as a step.
func stepsOfPhase(c *sizing.Candidate, phase string) (steps []sizing.CapacityStep) {
	role := ramp.RoleOf(phase)
	for _, step := range c.Steps {
		if phase == "" || !role.Failover && step.Size == role.Multiple {
			steps = append(steps, step)
		}
	}
	for _, run := range c.Failover {
		if phase == "" || role.Failover {
			steps = append(steps, sizing.CapacityStep{Result: run.Result, Runs: []sizing.CapacityRun{run}})
		}
	}
	return steps
}
