package history

import (
	"maps"
	"math"
	"slices"
)

// Tables say what changed between experiments.
type Tables []*Table

// Marks returns the dates that the tables propose.
func (a Tables) Marks() (marks []*Mark) {
	for _, t := range a {
		for _, o := range slices.Backward(t.comparisons) {
			marks = append(marks, o.marks...)
		}
	}
	return marks
}

// InvalidRuns returns the [Result.InvalidRuns] of all tables.
func (a Tables) InvalidRuns() map[int64]string {
	all := map[int64]string{}
	for _, t := range a {
		for _, row := range t.Rows {
			maps.Copy(all, row.InvalidRuns)
		}
	}
	return all
}

// Describe words the tables with the changes of the history that was given their marks.
func (a Tables) Describe(h *History) {
	for _, t := range a {
		if !t.OfSizings() {
			t.describe(h)
		}
	}
}

// ByFirstChange returns a copy that has the tables in the order of their first changes.
func (a Tables) ByFirstChange() []*Table {
	first := func(t *Table) int {
		if !t.Changed() {
			return math.MaxInt
		}
		return t.List.Entries[0].Number
	}
	return slices.SortedStableFunc(slices.Values(a), func(x, y *Table) int { return first(x) - first(y) })
}
