package comparison

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/values/sizing"
)

// This file makes the verdict of a capacity search or a sizing experiment the conclusion of its
// workloads. A summary would rank the stores across steps that are overloaded on purpose.

// JudgeSearches gives the workloads the verdicts of the experiments that are searches. It removes the
// results of targets on their steps, unless the user has selected steps.
func (c *Comparison) JudgeSearches(searches []int64, verdictOf func(experiment int64) (*FinalVerdict, error)) error {
	if len(searches) == 0 {
		return nil
	}
	for _, l := range c.Workloads {
		err := l.JudgeSizings(verdictOf)
		if err != nil {
			return err
		}
		l.wantedStores = l.stores()
		if slices.Contains(l.named, "store") {
			l.wantedStores = c.Stores()
		}
		newest := slices.Max(experimentsOf(l.Basis().Runs))
		if slices.Contains(searches, newest) && !slices.ContainsFunc(l.Basis().Runs, (*Run).ofSizing) {
			l.capacity, err = verdictOf(newest)
		}
		if err != nil {
			return err
		}
		if l.selectsSteps() {
			continue
		}
		isOther := func(r *Run) bool { return r.WorkloadSHA256 != l.SHA256 || !slices.Contains(searches, r.Experiment) }
		c.Targets = slices.DeleteFunc(slices.Clone(c.Targets), func(t TargetResult) bool { return !slices.ContainsFunc(t.runs(), isOther) })
	}
	return nil
}

// selectsSteps reports whether the user has asked for single steps, or for the differences between
// two experiments.
func (l *Workload) selectsSteps() bool {
	if s := l.Summary; s != nil && s.asked != nil && !runchoice.AreSettings(s.asked.By) && selection.Varies(l.Runs, "experiment") {
		return true
	}
	keys := []string{"phase"}
	if l.capacity != nil {
		for _, search := range l.capacity.Capacities {
			keys = append(keys, "run", selection.ParamPrefix+search.Param)
		}
	}
	return slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(l.named, key) })
}

// SearchVerdict returns the verdict of the search that is the workload's conclusion, or nil.
func (l *Workload) SearchVerdict() *FinalVerdict {
	switch {
	case l.selectsSteps():
		return nil
	case l.AboutSizing():
		return l.sizings[0]
	}
	return l.capacity
}

// Conclusion is like [Workload.Summarize], but its sentences are those of the
// [Workload.SearchVerdict], if there is one. A warning then does not invalidate it if the verdict has
// judged the affected steps nevertheless. The advice on repeats is still about the rankings.
func (l *Workload) Conclusion() *Summary {
	v := l.SearchVerdict()
	if v == nil {
		return l.Summarize()
	}
	s := *l.Summarize()
	s.Headline = strings.TrimSuffix(v.Headline, ".")
	s.Targets = strings.Join(v.Findings, " ")
	s.Sentences = []string{s.Headline + "."}
	for _, search := range v.Capacities {
		if search.Workload == l.Ref() {
			s.Sentences = append(s.Sentences, search.Sentence)
		}
	}
	s.Brief = strings.Join(s.Sentences, " ")
	s.Invalid = slices.DeleteFunc(slices.Clone(s.Invalid), func(c Caveat) bool { return v.judgedDespite(c, cmp.Or(s.of, l)) })
	return &s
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

// SplitSearches returns the workloads that have a [Workload.SearchVerdict], and the comparison of the others.
func (c *Comparison) SplitSearches() (searched []*Workload, rest *Comparison) {
	return c.split(func(l *Workload) bool { return l.SearchVerdict() != nil })
}

func (c *Comparison) split(isSearch func(*Workload) bool) (searched []*Workload, rest *Comparison) {
	searched = slices.DeleteFunc(slices.Clone(c.Workloads), func(l *Workload) bool { return !isSearch(l) })
	if len(searched) == 0 {
		return nil, c
	}
	isSearched := func(ref string) bool {
		return slices.ContainsFunc(searched, func(l *Workload) bool { return l.Ref() == ref })
	}
	others := *c
	others.Workloads = slices.DeleteFunc(slices.Clone(c.Workloads), isSearch)
	others.Caveats = slices.DeleteFunc(slices.Clone(c.Caveats), func(caveat Caveat) bool { return isSearched(caveat.Workload) })
	others.Targets = slices.DeleteFunc(slices.Clone(c.Targets), func(t TargetResult) bool { return isSearched(t.Workload) })
	if slices.ContainsFunc(searched, func(l *Workload) bool { return l.SearchVerdict() == c.Verdict || slices.Contains(l.sizings, c.Verdict) }) {
		others.Verdict = nil
	}
	return searched, &others
}
