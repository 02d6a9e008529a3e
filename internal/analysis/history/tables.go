package history

import (
	"maps"
	"math"
	"slices"
)

// Tables say what changed between experiments.
type Tables []*Table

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

// Sizings returns the tables that are [Table.OfSizings].
func (a Tables) Sizings() (own Tables) {
	for _, t := range a {
		if t.OfSizings() {
			own = append(own, t)
		}
	}
	return own
}

// Has reports whether a table has a result of an experiment.
func (a Tables) Has(experiment int64) bool {
	return slices.ContainsFunc(a, func(t *Table) bool {
		return slices.ContainsFunc(t.Rows, func(row Row) bool { return row.Experiment == experiment })
	})
}

// Describe gives the tables the changes of a history that has their runs.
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
