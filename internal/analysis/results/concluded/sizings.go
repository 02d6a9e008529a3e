package concluded

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file finds the sizing experiments among the selected runs. Their verdicts replace a workload's
// summary, which would rank the stores across steps that are overloaded on purpose.

// JudgeSizings sets the workload's [Workload.Sizings], given a source of each experiment's verdict.
func (w *Workload) JudgeSizings(verdictOf func(experiment int64) (*verdict.Verdict, error)) error {
	runs := moreslices.Filter(w.Selected().Runs, func(r *comparison.ComparedRun) bool { return r.OfSizing() })
	w.sizings = nil
	for _, id := range slices.Backward(slices.Sorted(slices.Values(comparison.ExperimentsOf(runs)))) {
		v, err := verdictOf(id)
		if err != nil {
			return err
		}
		if v != nil && v.Sizing != nil {
			w.sizings = append(w.sizings, v.WithCandidatesOf(runs))
		}
	}
	if len(w.sizings) > 1 {
		first := slices.MaxFunc(w.sizings, func(a, b *verdict.Verdict) int {
			return w.countNamed(a.Experiment) - w.countNamed(b.Experiment)
		})
		others := slices.DeleteFunc(w.sizings, func(v *verdict.Verdict) bool { return v == first })
		w.sizings = slices.Insert(others, 0, first)
	}
	if len(w.sizings) > 0 {
		w.combined = verdict.Combine(verdict.SharingRows(w.sizings[0], w.sizings, w.listsExperiments()))
	}
	return nil
}

// listsExperiments reports whether the selection names its experiments or runs by number.
func (w *Workload) listsExperiments() bool {
	return slices.Contains(w.NamedKeys(), "experiment") || slices.Contains(w.NamedKeys(), "run")
}

// countNamed returns how many of the values that the selection names an experiment has measured.
func (w *Workload) countNamed(experiment int64) (n int) {
	own := moreslices.Filter(w.Selected().Runs, func(r *comparison.ComparedRun) bool { return r.Experiment == experiment })
	for _, key := range w.NamedKeys() {
		if runchoice.IsSetting(key) {
			n += len(selection.ValuesOf(own, key))
		}
	}
	return n
}

// Sizings returns the verdicts of the sizing experiments that have a selected run of the workload,
// the newest first. An older one leads if it has more of the stores or settings that the selection names.
// Each covers only the selected candidates.
func (w *Workload) Sizings() []*verdict.Verdict { return w.sizings }

// AboutSizing reports whether the workload's conclusion is the verdict of a sizing experiment. It is
// not if the user has selected steps.
func (w *Workload) AboutSizing() bool {
	return len(w.sizings) > 0 && !slices.Contains(w.NamedKeys(), "phase") && slices.ContainsFunc(w.Basis().Runs, (*comparison.ComparedRun).OfSizing)
}

// ShownSizing returns the workload with the runs and the combined verdict of the first of its Sizings, and of
// those that share its rows. The verdict lists only the selected candidates. Its series and summary still cover all runs.
// Without such an experiment, it returns `w`.
func (w *Workload) ShownSizing() *Workload {
	if len(w.sizings) == 0 {
		return w
	}
	own := w.Copy()
	own.Verdict = w.combined
	own.Runs = moreslices.Filter(w.Selected().Runs, func(r *comparison.ComparedRun) bool {
		return slices.Contains(own.Verdict.Experiments(), r.Experiment)
	})
	byStart := func(a, b *comparison.ComparedRun) int { return a.StartedAt.Compare(b.StartedAt) }
	own.From = slices.MinFunc(own.Runs, byStart).StartedAt
	own.Until = slices.MaxFunc(own.Runs, byStart).StartedAt
	own.Compared = len(own.Runs)
	return own
}

// OmittedFromSizing returns a sentence on the listed sizings or the selected stores that [Workload.ShownSizing] lacks, or "".
func (w *Workload) OmittedFromSizing() string {
	if len(w.sizings) == 0 {
		return ""
	}
	v := w.combined
	var others []int64
	for _, own := range slices.Backward(w.sizings) {
		if w.listsExperiments() && !slices.Contains(v.Experiments(), own.Experiment) {
			others = append(others, own.Experiment)
		}
	}
	if others != nil {
		return finding.OtherQuestions(others)
	}
	omitted := moreslices.Filter(w.wantedStores, func(store string) bool {
		return !slices.ContainsFunc(v.Sizing.Candidates, func(c *sizing.Candidate) bool { return c.Store == store })
	})
	if len(omitted) == 0 {
		return ""
	}
	return finding.OmittedStores(w.Selected().Names.Each(omitted), v.Experiments())
}

// SplitSizing returns the workloads that are [Workload.AboutSizing], and the comparison of the others.
func (c *Comparison) SplitSizing() (sized []*Workload, rest *Comparison) {
	return c.split((*Workload).AboutSizing)
}
