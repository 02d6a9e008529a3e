package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/values/sizing"
)

// This file finds the sizing experiments among the selected runs. Their verdicts replace a workload's
// summary, which would rank the stores across steps that are overloaded on purpose.

func (r *Run) ofSizing() bool { return r.Params[sizing.Param] != "" }

// JudgeSizings sets the workload's [Workload.Sizings], given a source of each experiment's verdict.
func (l *Workload) JudgeSizings(verdictOf func(experiment int64) (*FinalVerdict, error)) error {
	runs := slices.DeleteFunc(slices.Clone(l.Selected().Runs), func(r *Run) bool { return !r.ofSizing() })
	l.sizings = nil
	for _, id := range slices.Backward(slices.Sorted(slices.Values(experimentsOf(runs)))) {
		v, err := verdictOf(id)
		if err != nil {
			return err
		}
		if v != nil && v.Sizing != nil {
			l.sizings = append(l.sizings, v.withCandidatesOf(runs))
		}
	}
	if len(l.sizings) > 1 {
		first := slices.MaxFunc(l.sizings, func(a, b *FinalVerdict) int { return l.countNamed(a.Experiment) - l.countNamed(b.Experiment) })
		others := slices.DeleteFunc(l.sizings, func(v *FinalVerdict) bool { return v == first })
		l.sizings = slices.Insert(others, 0, first)
	}
	return nil
}

// countNamed returns how many of the values that the selection names an experiment has measured.
func (l *Workload) countNamed(experiment int64) (n int) {
	own := slices.DeleteFunc(slices.Clone(l.Selected().Runs), func(r *Run) bool { return r.Experiment != experiment })
	for _, key := range l.named {
		if runchoice.IsSetting(key) {
			n += len(selection.ValuesOf(own, key))
		}
	}
	return n
}

// Sizings returns the verdicts of the sizing experiments that have a selected run of the workload,
// the newest first. An older one leads if it has more of the stores or settings that the selection names.
// Each covers only the selected candidates.
func (l *Workload) Sizings() []*FinalVerdict { return l.sizings }

// AboutSizing reports whether the workload's conclusion is the verdict of a sizing experiment. It is
// not if the user has selected steps.
func (l *Workload) AboutSizing() bool {
	return len(l.sizings) > 0 && !slices.Contains(l.named, "phase") && slices.ContainsFunc(l.Basis().Runs, (*Run).ofSizing)
}

// NewestSizing returns the workload with only the runs of the first of its Sizings, and with that
// verdict, which lists only the selected candidates. Its series and summary still cover all runs.
// Without such an experiment, it returns `l`.
func (l *Workload) NewestSizing() *Workload {
	if len(l.sizings) == 0 {
		return l
	}
	own := *l
	own.Verdict = l.sizings[0]
	own.Runs = slices.DeleteFunc(slices.Clone(l.Selected().Runs), func(r *Run) bool { return r.Experiment != own.Verdict.Experiment })
	byStart := func(a, b *Run) int { return a.StartedAt.Compare(b.StartedAt) }
	own.From = slices.MinFunc(own.Runs, byStart).StartedAt
	own.Until = slices.MaxFunc(own.Runs, byStart).StartedAt
	own.Compared = len(own.Runs)
	return &own
}

// withCandidatesOf omits the candidates whose complete runs are all outside a selection. One that has no complete
// run stays, so that no claim passes over a cluster that failed. No selection hides a violation.
func (v *FinalVerdict) withCandidatesOf(selected []*Run) *FinalVerdict {
	isComplete := func(r *targetRun) bool { return r.State == record.Complete }
	narrowed := *v.Sizing
	narrowed.Candidates = slices.DeleteFunc(slices.Clone(narrowed.Candidates), func(c *Candidate) bool {
		isOwn := func(r *Run) bool { return r.Experiment == v.Experiment && slices.Contains(c.Positions, r.Position) }
		return slices.ContainsFunc(c.runs, isComplete) && !slices.ContainsFunc(selected, isOwn)
	})
	if len(narrowed.Candidates) == len(v.Sizing.Candidates) || len(narrowed.Candidates) == 0 {
		return v
	}
	narrowed.Details = nil
	narrowed.describe()
	if !narrowed.LoadTooFar() && !slices.ContainsFunc(narrowed.Candidates, func(c *Candidate) bool { return c.MachineLimited }) {
		narrowed.Command = ""
	}
	verdict := narrowed.Verdict(narrowed.violated)
	verdict.Experiment = v.Experiment
	bySize := func(a, b *Candidate) int { return a.Nodes - b.Nodes }
	if slices.MinFunc(narrowed.Candidates, bySize).Nodes > slices.MinFunc(v.Sizing.Candidates, bySize).Nodes {
		narrowed.Recommendation = "" // it would call a larger cluster the smallest that passed
	}
	if len(verdict.Obstacles) > 0 {
		verdict.Notes = v.Notes // they say how to resume the experiment
	}
	return verdict
}

// OmittedFromSizing returns a sentence on the selected stores that [Workload.NewestSizing] lacks, or "".
func (l *Workload) OmittedFromSizing() string {
	if len(l.sizings) == 0 {
		return ""
	}
	v := l.sizings[0]
	omitted := slices.DeleteFunc(slices.Clone(l.wantedStores), func(store string) bool {
		return slices.ContainsFunc(v.Sizing.Candidates, func(c *Candidate) bool { return c.Store == store })
	})
	if len(omitted) == 0 {
		return ""
	}
	return finding.OmittedStores(omitted, v.Experiment)
}

// SplitSizing returns the workloads that are [Workload.AboutSizing], and the comparison of the others.
func (c *Comparison) SplitSizing() (sized []*Workload, rest *Comparison) {
	return c.split((*Workload).AboutSizing)
}
