package answerchoice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file finds the sides that a question names, and those of them that some runs lack.

// requestOf returns what the query's selections ask for.
func requestOf(q results.Query) (request runchoice.Request) {
	for _, e := range []*selection.Expression{q.Selection, q.Other} {
		if e != nil {
			request.Add(e)
		}
	}
	return request
}

// namedSides holds the stores, versions and labels that a question names.
type namedSides struct {
	runchoice.Request
	keys   []string
	values map[string][]string
	stores map[string]string // their names for a reader
}

// sidesNamedBy returns the selected values of the named keys, without those of some stores.
func sidesNamedBy(request runchoice.Request, workloads []*concluded.Workload, except []string) namedSides {
	n := namedSides{Request: request, values: map[string][]string{}, stores: map[string]string{}}
	for _, key := range slices.Compact(slices.Sorted(slices.Values(request.Named))) {
		if key != "store" && key != "store-version" && !strings.HasPrefix(key, selection.LabelPrefix) {
			continue
		}
		var values []string
		for _, w := range workloads {
			runs := moreslices.Filter(w.Selected().Runs, func(r *comparison.ComparedRun) bool { return !slices.Contains(except, r.Store) })
			values = append(values, selection.ValuesOf(runs, key)...)
			for _, store := range selection.ValuesOf(runs, "store") {
				n.stores[store] = w.Names.Name(store)
			}
		}
		slices.Sort(values)
		n.keys = append(n.keys, key)
		n.values[key] = slices.DeleteFunc(slices.Compact(values), func(value string) bool { return value == "" })
	}
	return n
}

func (n namedSides) areSeveral() bool {
	return slices.ContainsFunc(n.keys, func(key string) bool { return len(n.values[key]) > 1 })
}

func (n namedSides) lacking(runs []*comparison.ComparedRun) (names []string) {
	for _, key := range n.keys {
		has := selection.ValuesOf(runs, key)
		for _, value := range n.values[key] {
			switch {
			case slices.Contains(has, value):
			case key == "store":
				names = append(names, n.stores[value])
			default:
				names = append(names, selection.Name([]string{key}, []string{value}))
			}
		}
	}
	return names
}

func listSome(names []string) string {
	const maxNames = 5
	if len(names) > maxNames {
		names = append(names[:maxNames-1:maxNames-1], fmt.Sprintf("%d more", len(names)-maxNames+1))
	}
	return finding.List(names)
}

// haveCommonSetup reports whether the values that a workload has of each named key were measured with the same load and size.
func (n namedSides) haveCommonSetup(w *concluded.Workload) bool {
	settings := moreslices.Filter(w.Keys, func(key string) bool {
		isLabel := strings.HasPrefix(key, selection.LabelPrefix)
		return !runchoice.Follows(key, "store") && !runchoice.IsCondition(key) && !isLabel && !slices.Contains(n.Named, key)
	})
	return !slices.ContainsFunc(n.keys, func(key string) bool {
		values := len(selection.ValuesOf(w.Runs, key))
		hasAll := func(g selection.Group[*comparison.ComparedRun]) bool {
			return len(selection.ValuesOf(g.Rows, key)) == values
		}
		return key != results.SetupKey && !slices.ContainsFunc(selection.GroupBy(w.Runs, settings...), hasAll)
	})
}

// missingFrom returns a sentence if no workload has all named values in a common setup.
func (n namedSides) missingFrom(workloads []*concluded.Workload) []string {
	if len(n.keys) == 0 || len(workloads) == 0 || n.Listed {
		return nil
	}
	lacking := func(w *concluded.Workload) []string { return n.lacking(w.Selected().Runs) }
	var complete, gaps []string
	for _, w := range slices.SortedStableFunc(slices.Values(workloads), func(a, b *concluded.Workload) int { return len(lacking(a)) - len(lacking(b)) }) {
		switch {
		case len(lacking(w)) > 0:
			gaps = append(gaps, w.Ref()+" lacks "+listSome(lacking(w)))
		case n.haveCommonSetup(w.Selected()):
			return nil
		default:
			complete = append(complete, w.Ref())
		}
	}
	all := listSome(n.lacking(nil))
	if len(complete) > 0 {
		return []string{fmt.Sprintf("No workload has %s in a common setup: their settings differ in %s.", all, listSome(complete))}
	}
	const maxGaps = 3
	return []string{fmt.Sprintf("No workload has runs of %s: %s.", all, strings.Join(gaps[:min(len(gaps), maxGaps)], "; "))}
}
