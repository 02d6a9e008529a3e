package concluded

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
)

// Unpooled holds the results of listed experiments that measured the setup of a series again, but are not pooled with
// it, because they contradict it, are invalid or had another plugin. Views show them in the range of that series.
type Unpooled map[*comparison.Series][]*comparison.Series

// Unpooled returns those of the workload's series. A search has none, because its table is that of its verdict.
func (w *Workload) Unpooled() Unpooled {
	if w.Source == nil || !w.listsExperiments() || slices.ContainsFunc(w.Runs, (*comparison.ComparedRun).OfSizing) {
		return nil
	}
	found := Unpooled{}
	for _, id := range comparison.ExperimentsOf(w.Source.All.Runs) {
		for _, own := range w.Source.Experiment(id).Series {
			run := own.Rows[0].ComparedRun
			isUsed := slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.ID == run.ID })
			i := slices.IndexFunc(w.Series, func(s *comparison.Series) bool {
				return s.Rows[0].Experiment != id && question.Differences(s.Rows[0].ComparedRun, run) == nil
			})
			if i >= 0 && !isUsed {
				found[w.Series[i]] = append(found[w.Series[i]], own)
			}
		}
	}
	return found
}

// Runs returns the runs of all these results, in the order of their IDs.
func (u Unpooled) Runs() (runs []*comparison.ComparedRun) {
	for _, repeats := range u {
		for _, s := range repeats {
			runs = append(runs, comparison.RunsOf(s.Rows)...)
		}
	}
	slices.SortFunc(runs, func(a, b *comparison.ComparedRun) int { return cmp.Compare(a.ID, b.ID) })
	return runs
}

// HasRange reports whether some result is valid. Its series then has a range, which is never ranked.
func (u Unpooled) HasRange() bool {
	for _, repeats := range u {
		for _, s := range repeats {
			if !slices.ContainsFunc(s.Rows, (*comparison.Row).IsInvalid) {
				return true
			}
		}
	}
	return false
}

// Describe returns a clause on these results, or "" if there are none.
func (u Unpooled) Describe() string {
	if len(u) == 0 {
		return ""
	}
	experiments := finding.NameExperiments(comparison.ExperimentsOf(u.Runs()))
	if !u.HasRange() {
		return "the invalid results are those of " + experiments
	}
	return "the ranges include " + experiments + ", whose runs cannot be pooled with the others, so nothing is ranked"
}
