package history

import (
	"maps"
	"math"
	"slices"
)

// Tables say what changed between experiments.
type Tables []*ResultTable

// InvalidRuns returns the [Measurement.InvalidRuns] of all tables.
func (t Tables) InvalidRuns() map[int64]string {
	all := map[int64]string{}
	for _, table := range t {
		for _, row := range table.Rows {
			maps.Copy(all, row.InvalidRuns)
		}
	}
	return all
}

// Sizings returns the tables that are [ResultTable.OfSizings].
func (t Tables) Sizings() (own Tables) {
	for _, table := range t {
		if table.OfSizings() {
			own = append(own, table)
		}
	}
	return own
}

// Has reports whether a table has a result of an experiment.
func (t Tables) Has(experiment int64) bool {
	return slices.ContainsFunc(t, func(table *ResultTable) bool {
		return slices.ContainsFunc(table.Rows, func(row Row) bool { return row.Experiment == experiment })
	})
}

// Describe gives the tables the changes of a history that has their runs.
func (t Tables) Describe(h *History) {
	for _, table := range t {
		if !table.OfSizings() {
			table.describe(h)
		}
	}
}

// ByFirstChange returns a copy that has the tables in the order of their first changes.
func (t Tables) ByFirstChange() []*ResultTable {
	first := func(table *ResultTable) int {
		if !table.Changed() {
			return math.MaxInt
		}
		return table.List.Entries[0].Number
	}
	return slices.SortedStableFunc(slices.Values(t), func(x, y *ResultTable) int { return first(x) - first(y) })
}
