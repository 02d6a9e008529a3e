package concluded

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file makes the verdict of a capacity search or a sizing experiment the conclusion of its
// workloads. A summary would rank the stores across steps that are overloaded on purpose.

// JudgeSearches gives the workloads the verdicts of the experiments that are searches. It removes the
// results of targets on their steps, unless the user has selected steps.
func (c *Comparison) JudgeSearches(searches []int64, verdictOf func(experiment int64) (*verdict.Verdict, error)) error {
	if len(searches) == 0 {
		return nil
	}
	for _, w := range c.Workloads {
		err := w.JudgeSizings(verdictOf)
		if err != nil {
			return err
		}
		w.wantedStores = w.Stores()
		if slices.Contains(w.NamedKeys(), "store") {
			w.wantedStores = c.Stores()
		}
		newest := slices.Max(comparison.ExperimentsOf(w.Basis().Runs))
		if slices.Contains(searches, newest) && !slices.ContainsFunc(w.Basis().Runs, (*comparison.ComparedRun).OfSizing) {
			w.capacity, err = verdictOf(newest)
		}
		if err != nil {
			return err
		}
		if w.selectsSteps() {
			continue
		}
		isOther := func(r *comparison.ComparedRun) bool {
			return r.WorkloadSHA256 != w.SHA256 || !slices.Contains(searches, r.Experiment)
		}
		c.Targets = moreslices.Filter(c.Targets, func(t comparison.TargetResult) bool { return slices.ContainsFunc(t.JudgedRuns(), isOther) })
	}
	return nil
}

// selectsSteps reports whether the user has asked for single steps, or for the differences between
// two experiments.
func (w *Workload) selectsSteps() bool {
	if s := w.Summary; s != nil && s.Asked() != nil && !runchoice.AreSettings(s.Asked().By) && selection.Varies(w.Runs, "experiment") {
		return true
	}
	keys := []string{"phase"}
	if w.capacity != nil {
		for _, search := range w.capacity.Capacities {
			keys = append(keys, "run", selection.ParamPrefix+search.Param)
		}
	}
	return slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(w.NamedKeys(), key) })
}

// SearchVerdict returns the verdict of the search that is the workload's conclusion, or nil.
func (w *Workload) SearchVerdict() *verdict.Verdict {
	switch {
	case w.selectsSteps():
		return nil
	case w.AboutSizing():
		return w.sizings[0]
	}
	return w.capacity
}

// Conclusion is like [Workload.Summarize], but its sentences are those of the [Workload.SearchVerdict], if there is one.
func (w *Workload) Conclusion() *summary.Summary {
	v := w.SearchVerdict()
	if v == nil {
		return w.Summarize()
	}
	return w.Summarize().WithSearchVerdict(w.Workload, v)
}

// SplitSearches returns the workloads that have a [Workload.SearchVerdict], and the comparison of the others.
func (c *Comparison) SplitSearches() (searched []*Workload, rest *Comparison) {
	return c.split(func(w *Workload) bool { return w.SearchVerdict() != nil })
}

func (c *Comparison) split(isSearch func(*Workload) bool) (searched []*Workload, rest *Comparison) {
	searched = moreslices.Filter(c.Workloads, isSearch)
	if len(searched) == 0 {
		return nil, c
	}
	isSearched := func(ref string) bool {
		return slices.ContainsFunc(searched, func(w *Workload) bool { return w.Ref() == ref })
	}
	others := c.With(moreslices.Filter(c.Workloads, func(w *Workload) bool { return !isSearch(w) }))
	others.Caveats = moreslices.Filter(c.Caveats, func(caveat comparison.Caveat) bool { return !isSearched(caveat.Workload) })
	others.Targets = moreslices.Filter(c.Targets, func(t comparison.TargetResult) bool { return !isSearched(t.Workload) })
	if slices.ContainsFunc(searched, func(w *Workload) bool { return w.SearchVerdict() == c.Verdict || slices.Contains(w.sizings, c.Verdict) }) {
		others.Verdict = nil
	}
	return searched, others
}
