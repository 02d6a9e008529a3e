package shortanswer

import (
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Focus reduces a result of several experiments to what its short answer shows. A report, or a comparison of stores,
// keeps the runs behind its first workload. A gate keeps everything. Focus returns the warnings of [ReadConditions].
func Focus(ctx context.Context, from comparison.Detailed, q results.Query, r *results.Result) []string {
	if len(r.SelectedOf()) < 2 || len(r.Workloads) == 0 || len(q.Criteria.Thresholds) > 0 || q.Explain || q.Baseline != nil {
		return nil
	}
	request := requestOf(q)
	for _, l := range r.Workloads {
		omitOtherFindings(l, request.Listed)
	}
	first := r.Workloads[0]
	isJudged := r.Verdict != nil || len(r.Targets) > 0 || r.Review != nil || first.SearchVerdict() != nil
	if isJudged || first.Summary == nil {
		return nil
	}
	var changed []string
	comparesExperiments := request.Listed || q.Other != nil || slices.Contains(q.By, "experiment")
	if !comparesExperiments {
		changed = omitChangesOverTime(r)
	}
	isReport := q.Other == nil && len(q.By) == 0
	ofStores := comparesStores(first, r.Stores())
	leads := !request.Listed && (isReport || ofStores)
	showsAll := ofStores && len(r.Workloads) == 1 && omittedRuns(first).Runs == 0
	shown, hidden := splitWorkloads(r.Workloads, slices.Contains(request.Named, "workload"))
	if !showsAll && (!leads || !hasNamedValues(shown, r.Workloads, request.Named)) {
		return nil
	}
	narrow(r, shown, hidden)
	finding.Of(first.Summary).Omitted.Changes = slices.ContainsFunc(changed, func(ref string) bool { return !slices.Contains(hidden, ref) })
	return ReadConditions(ctx, from, r.Comparison)
}

// omitChangesOverTime keeps only the tables of sizings. It returns the workloads whose other tables had a marked change.
func omitChangesOverTime(r *results.Result) (changed []string) {
	var sizings []*overtime.Table
	for _, t := range overtime.TablesOf(r.OverTime) {
		if t.OfSizings() {
			sizings = append(sizings, t)
		} else if t.Marked() {
			changed = append(changed, t.Workload)
		}
	}
	r.OverTime = overtime.NewAnswer(sizings)
	return changed
}

// hasNamedValues reports whether the answer about some workloads has every store, version and label that the user named.
func hasNamedValues(shown, all []*comparison.Workload, named []string) bool {
	var used, selected []*comparison.Run
	for _, l := range shown {
		used = append(used, l.Runs...)
	}
	if len(shown) == 1 {
		used = basisOf(shown[0]).Runs
	}
	for _, l := range all {
		selected = append(selected, l.Runs...)
	}
	return !slices.ContainsFunc(named, func(key string) bool {
		mustAppear := key == "store" || key == "store-version" || strings.HasPrefix(key, selection.LabelPrefix)
		return mustAppear && len(selection.ValuesOf(used, key)) < len(selection.ValuesOf(selected, key))
	})
}

// IsOneTable reports whether [Focus] left one workload whose runs are too few for a test. Its tables of
// differences would only repeat the table of results.
func IsOneTable(r *results.Result) bool {
	if len(r.Differences) != 1 || finding.Of(r.Differences[0].Workload.Summarize()).Omitted == nil {
		return false
	}
	tested := func(c comparison.Compared) bool { return c.Primary && c.Verdict != comparison.TooFew }
	return !slices.ContainsFunc(r.Differences[0].Compared(), tested)
}

// comparesStores reports whether a workload's conclusion ranks all of some stores.
func comparesStores(l *comparison.Workload, stores []string) bool {
	s := l.Summary
	if s == nil || len(s.Ranking) == 0 {
		return false
	}
	d := s.Differences
	used := comparison.Comparison{Workloads: []*comparison.Workload{d.Workload}}
	byStore := slices.Equal(slices.Compact(slices.Clone(d.By)), []string{"store"})
	return byStore && len(d.Sides) == len(stores) && slices.Equal(used.Stores(), stores)
}

// basisOf returns the part of a workload that its conclusion rests on.
func basisOf(l *comparison.Workload) *comparison.Workload {
	if l.Summary != nil && l.Summary.Differences != nil {
		return l.Summary.Differences.Workload
	}
	return l.Basis()
}

func experimentsOf(runs []*comparison.Run) (ids []int64) {
	for _, r := range runs {
		ids = append(ids, r.Experiment)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

func omittedRuns(l *comparison.Workload) finding.ExperimentRuns {
	used := map[int64]bool{}
	for _, r := range basisOf(l).Runs {
		used[r.ID] = true
	}
	omitted := slices.DeleteFunc(slices.Clone(l.Selected().Runs), func(r *comparison.Run) bool { return used[r.ID] })
	return finding.ExperimentRuns{Experiments: experimentsOf(omitted), Runs: len(omitted)}
}

// omitOtherFindings keeps the finding of another experiment only if it has a verdict, is newer and contradicts
// the conclusion, or was listed and is not a part of the conclusion.
func omitOtherFindings(l *comparison.Workload, listed bool) {
	s := l.Summary
	if s == nil || l.SearchVerdict() != nil {
		return
	}
	used := experimentsOf(basisOf(l).Runs)
	omitted := omittedRuns(l).Experiments
	s.Experiments = slices.DeleteFunc(slices.Clone(s.Experiments), func(e comparison.ExperimentFinding) bool {
		isNewer := e.Experiment > slices.Max(used)
		changed := slices.ContainsFunc(s.Changes, func(c comparison.Contradiction) bool { return c.After == e.Experiment })
		contradicts := isNewer && (changed || finding.Of(e).Reverses(finding.Of(s)))
		isAskedFor := listed && slices.Contains(omitted, e.Experiment)
		return e.Verdict == nil && !contradicts && !isAskedFor
	})
}

// splitWorkloads shows the first workload, the others of its experiments, and those that the user named.
func splitWorkloads(all []*comparison.Workload, named bool) (shown []*comparison.Workload, hidden []string) {
	used := experimentsOf(basisOf(all[0]).Runs)
	for _, l := range all {
		isUsed := func(r *comparison.Run) bool { return slices.Contains(used, r.Experiment) }
		if named || slices.ContainsFunc(l.Runs, isUsed) {
			shown = append(shown, l)
		} else {
			hidden = append(hidden, l.Ref())
		}
	}
	return shown, hidden
}

// narrow replaces the result's comparison by that of some workloads. One workload is replaced by its basis.
func narrow(r *results.Result, shown []*comparison.Workload, hidden []string) {
	first := shown[0]
	finding.Of(first.Summary).Omitted = &finding.Omitted{Runs: omittedRuns(first), Used: experimentsOf(basisOf(first).Runs), Workloads: hidden}
	nameBasis(first)
	isHidden := func(ref string) bool { return slices.Contains(hidden, ref) }
	c := *r.Comparison
	r.Comparison = &c
	c.Workloads = shown
	c.OverTime = overtime.NewAnswer(slices.DeleteFunc(slices.Clone(overtime.TablesOf(c.OverTime)), func(t *overtime.Table) bool {
		return isHidden(t.Workload)
	}))
	r.Differences = slices.DeleteFunc(slices.Clone(r.Differences), func(d *comparison.Differences) bool { return isHidden(d.Ref) })
	if len(shown) == 1 {
		used := basisOf(first)
		used.Summary = first.Summary
		used.Unfinished = first.Unfinished
		c.Workloads = []*comparison.Workload{used}
		c.Verified = used.Verified
		if len(used.LeftOut) == 0 { // only the omitted results had incomplete runs
			c.Selected = c.Compared
		}
		if len(r.Differences) == 1 {
			r.Differences[0] = first.Summary.Differences
		}
	}
	c.Caveats = slices.DeleteFunc(slices.Clone(c.Caveats), func(caveat comparison.Caveat) bool {
		ofWorkloads := caveat.Workload != "" || caveat.Runs > 0
		ofHidden := len(hidden) > 0 && caveat.Code == warning.WorkloadNotCompared.Code
		return ofHidden || ofWorkloads && caveat.Code != warning.RunCorrupt.Code
	})
	for _, l := range c.Workloads {
		c.Caveats = append(c.Caveats, l.Caveats...)
	}
}

// NameExperiments makes a comparison name its experiments, unless the query lists them or is a gate.
func NameExperiments(q results.Query, r *results.Result) {
	if requestOf(q).Listed || r.Verdict != nil || q.Baseline != nil {
		return
	}
	for _, l := range r.Workloads {
		nameBasis(l)
	}
}

// nameBasis names the runs behind a conclusion even if it uses all selected runs of its workload.
func nameBasis(l *comparison.Workload) {
	if l.Summary == nil || l.Summary.Basis != "" {
		return
	}
	used := basisOf(l)
	runs := finding.ExperimentRuns{Experiments: experimentsOf(used.Runs), Runs: len(used.Runs)}
	l.Summary.Basis = finding.Basis{Used: runs, From: used.From, Until: used.Until}.DescribeUsed()
}

func requestOf(q results.Query) (request runchoice.Request) {
	request.Add(q.Selection)
	if q.Other != nil {
		request.Add(q.Other)
	}
	return request
}

// OmitUncompared removes the rows that only one side has, unless nothing would be left.
func OmitUncompared(d *comparison.Differences) {
	uncompared := func(row *comparison.Cells) bool {
		return !slices.ContainsFunc(row.Cells, func(c comparison.Cell) bool { return c.Difference != nil })
	}
	var tables []comparison.Table
	for _, t := range d.Tables {
		t.Rows = slices.DeleteFunc(slices.Clone(t.Rows), uncompared)
		if len(t.Rows) > 0 {
			tables = append(tables, t)
		}
	}
	if len(tables) > 0 {
		d.Tables = tables
	}
}
