package workloadchoice

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/commands/baselinechoice"
	"github.com/benchctl/benchctl/internal/views/answer"
)

// Scope says what the answer to a query shows, after [Lead]. That is the leading workload, the others of its
// experiments, and any that the user named or listed, or that adds a named value. A name without a version means one
// version. A gate shows all.
func Scope(ctx context.Context, from *archive.Archive, query results.Query, r *results.Result) (s answer.Scope, _ error) {
	if query.Baseline != nil || len(r.Workloads) == 0 {
		return s, nil
	}
	violated, err := Violated(ctx, from)
	if err != nil {
		return s, err
	}
	s.Violated = []int64{}
	if len(violated) > 0 && r.Comparison.Attempts(0).Violated > 0 {
		selected := r.SelectedOf()
		s.Violated = slices.DeleteFunc(slices.Sorted(maps.Keys(violated)), func(id int64) bool { return selected[id] == 0 })
	}
	q := NewQuestion(r.Comparison, query.Selection, query.Other)
	s.Listed = q.request.Listed || slices.Contains(query.By, "experiment")
	showsAll := q.request.Listed || slices.Contains(q.request.Named, "workload-version") || len(query.Criteria.Thresholds)+len(query.Require) > 0
	leading := map[int64]bool{}
	for _, run := range Basis(r.Workloads[0]).Runs {
		leading[run.Experiment] = true
	}
	var shown []*comparison.Run
	for _, l := range r.Workloads {
		addsNamed := slices.ContainsFunc(q.request.Named, func(key string) bool { return addsValue(key, shown, l.Runs) })
		sameName := func(run *comparison.Run) bool { return run.Workload == l.Name }
		isNamed := slices.Contains(q.request.Named, "workload") && !slices.ContainsFunc(shown, sameName)
		if !showsAll && !addsNamed && !isNamed && !slices.ContainsFunc(l.Runs, func(run *comparison.Run) bool { return leading[run.Experiment] }) {
			s.Hidden = append(s.Hidden, l.Ref())
			continue
		}
		shown = append(shown, l.Runs...)
		used := Basis(l).Runs
		if len(used) < len(l.Runs) && (q.request.Listed || len(q.lacking(used)) > len(q.lacking(l.Runs))) {
			s.Whole = append(s.Whole, l.Ref())
		}
	}
	return s, nil
}

// addsValue reports whether some runs have a value of a setting that no shown run has.
func addsValue(key string, shown, runs []*comparison.Run) bool {
	if !runchoice.IsSetting(key) {
		return false
	}
	has := append(selection.ValuesOf(shown, key), "")
	return slices.ContainsFunc(selection.ValuesOf(runs, key), func(value string) bool { return !slices.Contains(has, value) })
}

// ReadShown reads the conditions of the runs that a scope shows, and sets the order of their sides. See
// [selection.Expansion.Named].
func ReadShown(ctx context.Context, from *archive.Archive, r *results.Result, s *answer.Scope, named map[string][]string) (err error) {
	var shown []*comparison.Workload
	for _, l := range r.Workloads {
		if slices.Contains(s.Whole, l.Ref()) {
			shown = append(shown, l)
		} else if !slices.Contains(s.Hidden, l.Ref()) {
			shown = append(shown, Basis(l))
		}
	}
	s.Order, err = baselinechoice.Order(ctx, from, shown, named)
	for _, l := range shown {
		err = cmp.Or(err, condition.Read(ctx, from, l))
	}
	return err
}

// Basis returns the part of a workload that its conclusion rests on.
func Basis(l *comparison.Workload) *comparison.Workload {
	if l.Summary != nil && l.Summary.Differences != nil {
		return l.Summary.Differences.Workload
	}
	return l.Basis()
}
