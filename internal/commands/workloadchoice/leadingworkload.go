// Package workloadchoice decides which workload an answer leads with. The commands `plot`, `compare` and `report` and
// the web UI share it. Package runchoice chooses the runs within each workload, and never sees another.
package workloadchoice

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// Question holds what the user asked about some workloads.
type Question struct {
	Axis   string // a key that should vary, or empty
	Sizing bool   // sizing experiments are wanted

	workloads []*comparison.Workload
	request   runchoice.Request
	named     []namedKey
}

// namedKey is the store, its version or a label, with the values that a selection names.
type namedKey struct {
	key    string
	values []string
}

// NewQuestion finds the stores, versions and labels that some selections name.
func NewQuestion(c *comparison.Comparison, selections ...*selection.Expression) *Question {
	q := &Question{workloads: c.Workloads}
	for _, e := range selections {
		if e != nil {
			q.request.Add(e)
		}
	}
	for _, key := range slices.Compact(slices.Sorted(slices.Values(q.request.Named))) {
		if key != "store" && key != "store-version" && !strings.HasPrefix(key, selection.LabelPrefix) {
			continue
		}
		var values []string
		for _, l := range c.Workloads {
			values = append(values, selection.ValuesOf(l.Selected().Runs, key)...)
		}
		slices.Sort(values)
		q.named = append(q.named, namedKey{key, slices.DeleteFunc(slices.Compact(values), func(value string) bool { return value == "" })})
	}
	return q
}

// Lead moves the leading workload to the front of a result, and returns [Question.Missing]. A single experiment,
// listed ones, gates and targets keep their order.
func Lead(ctx context.Context, from *archive.Archive, query results.Query, r *results.Result) (missing []string, _ error) {
	q := NewQuestion(r.Comparison, query.Selection, query.Other)
	if q.request.Listed || len(r.SelectedOf()) == 1 || query.Baseline != nil || len(query.Criteria.Thresholds)+len(query.Require) > 0 {
		return nil, nil
	}
	if len(query.By) == 1 && query.By[0] != "store" {
		q.Axis = query.By[0]
	}
	ordered, err := q.Order(ctx, from)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(r.Differences, func(a, b *comparison.Differences) int {
		return slices.Index(ordered, a.Workload) - slices.Index(ordered, b.Workload)
	})
	if len(r.Differences) > 0 && !query.Contrast { // a workload that lacks a side cannot lead
		first := r.Differences[0].Workload
		ordered = slices.Insert(slices.DeleteFunc(ordered, func(l *comparison.Workload) bool { return l == first }), 0, first)
	}
	r.Workloads = ordered
	return q.Missing(), nil
}

// Order returns the workloads, the most relevant first. Those of one experiment keep their order.
func (q *Question) Order(ctx context.Context, from *archive.Archive) ([]*comparison.Workload, error) {
	violated, err := Violated(ctx, from)
	if err != nil {
		return nil, err
	}
	ended := map[int64]time.Time{}
	for _, l := range q.workloads {
		for _, run := range l.Runs {
			if run.StartedAt.After(ended[run.Experiment]) {
				ended[run.Experiment] = run.StartedAt
			}
		}
	}
	newerFirst := func(a, b *comparison.Run) int {
		return cmp.Or(ended[b.Experiment].Compare(ended[a.Experiment]), cmp.Compare(b.Experiment, a.Experiment))
	}
	flaws := map[*comparison.Workload][]int{}
	newest := map[*comparison.Workload]*comparison.Run{}
	for _, l := range q.workloads {
		shown := q.shown(l)
		flaws[l] = q.flaws(shown, violated)
		newest[l] = slices.MinFunc(shown.Runs, newerFirst)
	}
	return slices.SortedStableFunc(slices.Values(q.workloads), func(a, b *comparison.Workload) int {
		return cmp.Or(slices.Compare(flaws[a], flaws[b]), newerFirst(newest[a], newest[b]))
	}), nil
}

func (q *Question) shown(l *comparison.Workload) *comparison.Workload {
	if q.Axis != "" && selection.Varies(l.Runs, q.Axis) {
		return l.Basis(q.Axis)
	}
	return l.Basis()
}

// flaws counts the reasons not to lead with some runs, the most serious first.
func (q *Question) flaws(l *comparison.Workload, violated map[int64]bool) []int {
	invalid := slices.ContainsFunc(l.Caveats, func(c comparison.Caveat) bool { return c.Severity == record.SeverityInvalid })
	flaws := []int{len(q.lacking(l.Runs))}
	for _, flawed := range []bool{
		!q.hasCommonSetup(l),
		IsSizing(l) != q.Sizing,
		q.Axis != "" && !selection.Differs(l.Runs, q.Axis),
		runchoice.IsSetting(q.Axis) && !hasSweep(l, q.Axis),
		invalid || slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return violated[r.Experiment] }),
		slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Origin != nil }),
		q.comparesValues() && len(l.Runs) < 2*len(l.Series),
	} {
		flaws = append(flaws, 0)
		if flawed {
			flaws[len(flaws)-1] = 1
		}
	}
	return flaws
}

// hasSweep reports whether some runs of a workload differ only in a key.
func hasSweep(l *comparison.Workload, axis string) bool {
	keys := slices.DeleteFunc(selection.KeysOf(l.Runs), func(key string) bool { return !runchoice.SplitsSweep(key, axis) })
	return slices.ContainsFunc(selection.GroupBy(l.Runs, keys...), func(g selection.Group[*comparison.Run]) bool { return selection.Differs(g.Rows, axis) })
}

func (q *Question) comparesValues() bool {
	return slices.ContainsFunc(q.named, func(n namedKey) bool { return len(n.values) > 1 })
}

// IsSizing reports whether a workload has runs of a sizing experiment.
func IsSizing(l *comparison.Workload) bool {
	return slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Params[sizing.Param] != "" && r.Origin == nil })
}

// Violated returns the experiments in which a run violated a guarantee.
func Violated(ctx context.Context, from *archive.Archive) (map[int64]bool, error) {
	verified, err := from.Verified(ctx)
	if err != nil {
		return nil, err
	}
	experiments := map[int64]bool{}
	for id, result := range verified {
		if result != record.Violated {
			continue
		}
		run, err := from.Run(ctx, id)
		if err != nil {
			return nil, err
		}
		experiments[run.Experiment] = true
	}
	return experiments, nil
}

func (q *Question) lacking(runs []*comparison.Run) (names []string) {
	for _, n := range q.named {
		has := selection.ValuesOf(runs, n.key)
		for _, value := range n.values {
			if !slices.Contains(has, value) {
				names = append(names, n.name(value))
			}
		}
	}
	return names
}

func (n namedKey) name(value string) string {
	if n.key == "store" {
		return storename.Label(value)
	}
	return selection.Name([]string{n.key}, []string{value})
}

// Lacking lists the named values that some runs lack, or returns "".
func (q *Question) Lacking(runs []*comparison.Run) string { return list(q.lacking(runs)) }

func list(names []string) string {
	const most = 5
	if len(names) > most {
		names = append(names[:most-1:most-1], fmt.Sprintf("%d more", len(names)-most+1))
	}
	return finding.List(names)
}

// hasCommonSetup reports whether the values that a workload has of each named key were measured with the same load and size.
func (q *Question) hasCommonSetup(l *comparison.Workload) bool {
	settings := slices.DeleteFunc(slices.Clone(l.Keys), func(key string) bool {
		isLabel := strings.HasPrefix(key, selection.LabelPrefix)
		return runchoice.Follows(key, "store") || runchoice.IsCondition(key) || isLabel || slices.Contains(q.request.Named, key)
	})
	setups := selection.GroupBy(l.Runs, settings...)
	for _, n := range q.named {
		values := len(selection.ValuesOf(l.Runs, n.key))
		hasAll := func(g selection.Group[*comparison.Run]) bool { return len(selection.ValuesOf(g.Rows, n.key)) == values }
		if n.key != selection.LabelPrefix+selection.SetupLabel && !slices.ContainsFunc(setups, hasAll) {
			return false
		}
	}
	return true
}

// Missing returns a sentence if no workload has all named values in a common setup.
func (q *Question) Missing() []string {
	if len(q.named) == 0 || len(q.workloads) == 0 || q.request.Listed {
		return nil
	}
	var complete []string
	for _, l := range q.workloads {
		if len(q.lacking(l.Selected().Runs)) > 0 {
			continue
		}
		if q.hasCommonSetup(l.Selected()) {
			return nil
		}
		complete = append(complete, l.Ref())
	}
	if len(complete) > 0 {
		return []string{fmt.Sprintf("No workload has %s in a common setup: their settings differ in %s.", q.Lacking(nil), list(complete))}
	}
	var gaps []string
	fewest := func(a, b *comparison.Workload) int {
		return len(q.lacking(a.Selected().Runs)) - len(q.lacking(b.Selected().Runs))
	}
	for _, l := range slices.SortedStableFunc(slices.Values(q.workloads), fewest) {
		gaps = append(gaps, l.Ref()+" lacks "+q.Lacking(l.Selected().Runs))
	}
	const most = 3
	return []string{fmt.Sprintf("No workload has runs of %s: %s.", q.Lacking(nil), strings.Join(gaps[:min(len(gaps), most)], "; "))}
}
