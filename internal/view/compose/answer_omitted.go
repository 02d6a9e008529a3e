package compose

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file accounts for the selected results that an answer does not show.

// omitted names the runs, setups and workloads without a row, and whatever is wrong with them.
func (b *Builder) omitted(grids []*Grid) (sentences []string) {
	var parts, workloads, missing []string
	found := doubts{}
	var left, used []*comparison.ComparedRun
	unshared := 0
	for _, w := range b.selected.Workloads {
		i := slices.IndexFunc(grids, func(g *Grid) bool { return g.Whole == w })
		switch {
		case i >= 0 && len(b.tablesOverTime(w)) > 0: // the list of changes covers all runs
			used = append(used, grids[i].Runs...)
			found.add(w, grids[i].omittedRuns(), comparison.ExperimentsOf(grids[i].Runs))
		case i >= 0:
			rest := grids[i].omittedRuns()
			left = append(left, rest...)
			used = append(used, grids[i].Runs...)
			unshared += grids[i].unshared
			found.add(w, rest, comparison.ExperimentsOf(grids[i].Runs))
		case w.SearchVerdict() == nil || slices.Contains(b.scope.Hidden, w.Ref()):
			workloads = append(workloads, w.Ref())
			named := len(found[missedTarget])
			found.add(w, w.Selected().Runs, nil)
			missed := func(r comparison.TargetResult) bool {
				return r.Workload == w.Ref() && r.Result == targetcheck.Fail
			}
			if len(found[missedTarget]) == named && slices.ContainsFunc(b.selected.Targets, missed) { // no verdict names the experiment
				missing = append(missing, w.Ref())
			}
		}
	}
	if len(left) > 0 {
		isOmitted := func(store string) bool { return !slices.Contains(selection.ValuesOf(used, "store"), store) }
		stores := moreslices.Filter(selection.ValuesOf(left, "store"), isOmitted)
		omitted := finding.ExperimentRuns{Experiments: inOwnArchive(comparison.ExperimentsOf(left)), Runs: len(left)}
		runs := omitted.Besides(inOwnArchive(comparison.ExperimentsOf(used)))
		parts = append(parts, runs+format.If(len(stores) > 0, ", including all of "+finding.List(b.selected.Names().Each(stores))))
	}
	if unshared > 0 {
		parts = append(parts, format.Count(unshared, "setup")+" that only one side has")
	}
	const maxNamed = 3
	if len(workloads) > maxNamed {
		workloads = []string{format.Count(len(workloads), "other workload")}
	}
	parts = moreslices.Filter(append(parts, finding.List(workloads)), isNotEmpty)
	if len(grids) > 0 {
		found[violatedGuarantee] = moreslices.Filter(b.scope.Violated, func(id int64) bool { return !slices.Contains(comparison.ExperimentsOf(used), id) })
	}
	if len(parts) > 0 {
		sentences = append(sentences, "Not shown: "+strings.Join(parts, "; ")+format.If(!b.detailed(), " ("+b.More+")")+".")
	}
	if found.String() != "" {
		sentences = append(sentences, "Of the omitted results, "+found.String()+".")
	}
	if len(missing) > 0 {
		sentences = append(sentences, "A target was missed in "+finding.List(missing)+".")
	}
	if slices.ContainsFunc(grids, b.changedOverTime) {
		sentences = append(sentences, "The results changed over time: see `benchctl history`.")
	}
	return append(sentences, finding.OmittedSearches(b.OmittedSearches)...)
}

// experimentsBeyond returns the selected experiments of which the answer shows no run.
func (b *Builder) experimentsBeyond(grids []*Grid) []int64 {
	var used []*comparison.ComparedRun
	for _, g := range grids {
		used = slices.Concat(used, g.Runs, g.unpooled.Runs())
		if len(b.tablesOverTime(g.Whole)) > 0 {
			used = append(used, g.omittedRuns()...)
		}
	}
	for _, w := range b.selected.Workloads {
		if w.SearchVerdict() != nil && !slices.Contains(b.scope.Hidden, w.Ref()) {
			used = append(used, w.Runs...)
		}
	}
	return moreslices.Filter(b.selected.Experiments(), func(id int64) bool { return !slices.Contains(comparison.ExperimentsOf(used), id) })
}

// inOwnArchive returns the sorted, distinct IDs that some experiments have in their own archives.
func inOwnArchive(ids []int64) []int64 {
	return slices.Compact(slices.Sorted(slices.Values(moreslices.Map(ids, func(id int64) int64 { return id % runchoice.BaselineOffset }))))
}

// omittedRuns returns the selected runs of the workload that the grid does not have.
func (g *Grid) omittedRuns() []*comparison.ComparedRun {
	used := make(map[int64]bool, len(g.Runs))
	for _, r := range slices.Concat(g.Runs, g.unpooled.Runs()) {
		used[r.ID] = true
	}
	return moreslices.Filter(g.Whole.Selected().Runs, func(r *comparison.ComparedRun) bool { return !used[r.ID] })
}

// doubts holds the omitted experiments by what is wrong with them.
type doubts map[string][]int64

// The doubts, the most serious first.
const (
	violatedGuarantee = "violated a guarantee"
	regressed         = "regressed"
	hadInvalid        = "had invalid results"
	missedTarget      = "missed a target"
	wasNotJudged      = "was inconclusive or not judged"
	hadOtherLeader    = "ran later and had another leader"
	hadFailures       = "had failed requests"
)

func (d doubts) String() string {
	var clauses []string
	for _, doubt := range []string{violatedGuarantee, regressed, hadInvalid, missedTarget, wasNotJudged, hadOtherLeader, hadFailures} {
		if len(d[doubt]) > 0 {
			clauses = append(clauses, finding.NameExperiments(inOwnArchive(d[doubt]))+" "+doubt)
		}
	}
	return strings.Join(clauses, "; ")
}

// add notes what is wrong with the omitted runs of a workload, or contradicts its shown experiments.
func (d doubts) add(w *concluded.Workload, omitted []*comparison.ComparedRun, shown []int64) {
	isOmitted := sync.OnceValue(func() map[*comparison.ComparedRun]bool {
		all := make(map[*comparison.ComparedRun]bool, len(omitted))
		for _, r := range omitted {
			all[r] = w.SearchVerdict() == nil // a search overloads stores on purpose
		}
		return all
	})
	for _, r := range w.Selected().Rows {
		switch {
		case r.Errors == 0 && len(r.Warnings) == 0, !isOmitted()[r.ComparedRun]:
		case r.IsInvalid():
			d[hadInvalid] = append(d[hadInvalid], r.Experiment)
		case r.Errors > 0 && len(r.Faults) == 0:
			d[hadFailures] = append(d[hadFailures], r.Experiment)
		}
	}
	byStatus := map[verdict.Status]string{
		verdict.Violated:     violatedGuarantee,
		verdict.Regression:   regressed,
		verdict.TargetMissed: missedTarget,
	}
	s := w.Summarize()
	for _, e := range s.Experiments {
		switch {
		case slices.Contains(shown, e.Experiment):
		case e.Verdict != nil && e.Verdict.Status != verdict.Pass:
			doubt := cmp.Or(byStatus[e.Verdict.Status], wasNotJudged)
			d[doubt] = append(d[doubt], e.Experiment)
		case len(shown) > 0 && e.Experiment > slices.Max(shown) && e.Findings.Reverses(s.Findings):
			d[hadOtherLeader] = append(d[hadOtherLeader], e.Experiment)
		}
	}
}

// changedOverTime reports whether a grid's workload has a listed change that the answer does not show.
func (b *Builder) changedOverTime(g *Grid) bool {
	changed := func(t *history.ResultTable) bool { return t.Workload == g.Whole.Ref() && t.Changed() }
	pools := func(s *comparison.Series) bool { return g.hasCells[s] <= 1 && selection.Varies(s.Rows, "experiment") }
	splitsExperiments := len(g.Runs) == len(g.Whole.Selected().Runs) && !slices.ContainsFunc(g.Series, pools)
	if b.detailed() || splitsExperiments || len(b.tablesOverTime(g.Whole)) > 0 {
		return false
	}
	return g.Concluded.Findings.HasHistory || slices.ContainsFunc(tables.OpeningOverTime(b.Comparison), changed)
}
