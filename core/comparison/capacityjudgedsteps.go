package comparison

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/sizing"
)

// WithSearchVerdict returns a copy of a workload's summary whose sentences are those of a search's verdict. A warning
// does not invalidate it if the verdict has judged the affected steps nevertheless. The advice on repeats is still about the rankings.
func (s *Summary) WithSearchVerdict(l *Workload, v *FinalVerdict) *Summary {
	own := *s
	own.Headline = strings.TrimSuffix(v.Headline, ".")
	own.Targets = strings.Join(v.Findings, " ")
	own.Sentences = []string{own.Headline + "."}
	for _, search := range v.Capacities {
		if search.Workload == l.Ref() {
			own.Sentences = append(own.Sentences, search.Sentence)
		}
	}
	own.Brief = strings.Join(own.Sentences, " ")
	own.Invalid = slices.DeleteFunc(slices.Clone(s.Invalid), func(c Caveat) bool { return v.judgedDespite(c, cmp.Or(s.of, l)) })
	return &own
}

// judgedDespite reports whether a search has judged every step that a warning of a workload invalidates.
func (v *FinalVerdict) judgedDespite(c Caveat, l *Workload) bool {
	for _, affected := range c.Affects {
		if affected.Severity != record.SeverityInvalid {
			continue
		}
		runs := map[int64]bool{}
		for _, s := range l.Series {
			if affected.Series != "" && affected.Series != s.Name {
				continue
			}
			for _, r := range s.Rows {
				runs[r.RunID] = true
			}
		}
		results := v.stepResults(runs, affected.Phase)
		if len(results) == 0 || slices.Contains(results, StepNotJudged) {
			return false
		}
	}
	return len(c.Affects) > 0
}

// stepResults returns the results of the steps that a phase of some runs measured. "" means any phase.
func (v *FinalVerdict) stepResults(runs map[int64]bool, phase string) (results []StepResult) {
	var steps []CapacityStep
	for _, search := range v.Capacities {
		steps = append(steps, search.Steps...)
	}
	if v.Sizing != nil {
		for _, c := range v.Sizing.Candidates {
			steps = append(steps, c.stepsOfPhase(phase)...)
		}
	}
	for _, step := range steps {
		if slices.ContainsFunc(step.Runs, func(r CapacityRun) bool { return runs[r.ID] }) {
			results = append(results, step.Result)
		}
	}
	return results
}

// stepsOfPhase returns the steps that a phase measures, or all steps for "". A judged failover counts as a step.
func (c *Candidate) stepsOfPhase(phase string) (steps []CapacityStep) {
	role := sizing.RoleOf(phase)
	for _, step := range c.Steps {
		if phase == "" || !role.Failover && step.Size == role.Multiple {
			steps = append(steps, step)
		}
	}
	for _, run := range c.Failover {
		if phase == "" || role.Failover {
			steps = append(steps, CapacityStep{Result: run.Result, Runs: []CapacityRun{run}})
		}
	}
	return steps
}
