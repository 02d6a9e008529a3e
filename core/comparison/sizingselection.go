package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/internal/sizing"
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
			l.sizings = append(l.sizings, v)
		}
	}
	return nil
}

// Sizings returns the verdicts of the sizing experiments that have a selected run of the workload,
// the newest first.
func (l *Workload) Sizings() []*FinalVerdict { return l.sizings }

// AboutSizing reports whether the workload's conclusion is the verdict of a sizing experiment. It is
// not if the user has given other targets.
func (l *Workload) AboutSizing() bool {
	return len(l.sizings) > 0 && l.GivenTargets() == nil && slices.ContainsFunc(l.Basis().Runs, (*Run).ofSizing)
}

// NewestSizing returns the workload with only the runs of its newest sizing experiment, and with that
// verdict. Its series and summary still cover all runs. Without such an experiment, it returns `l`.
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

// SplitSizing returns the workloads that are [Workload.AboutSizing], and the comparison of the others.
func (c *Comparison) SplitSizing() (sized []*Workload, rest *Comparison) {
	sized = slices.DeleteFunc(slices.Clone(c.Workloads), func(l *Workload) bool { return !l.AboutSizing() })
	if len(sized) == 0 {
		return nil, c
	}
	isSized := func(ref string) bool {
		return slices.ContainsFunc(sized, func(l *Workload) bool { return l.Ref() == ref })
	}
	others := *c
	others.Workloads = slices.DeleteFunc(slices.Clone(c.Workloads), (*Workload).AboutSizing)
	others.Caveats = slices.DeleteFunc(slices.Clone(c.Caveats), func(caveat Caveat) bool { return isSized(caveat.Workload) })
	others.Targets = slices.DeleteFunc(slices.Clone(c.Targets), func(t TargetResult) bool { return isSized(t.Workload) })
	if c.Verdict != nil && c.Verdict.Sizing != nil {
		others.Verdict = nil
	}
	return sized, &others
}
