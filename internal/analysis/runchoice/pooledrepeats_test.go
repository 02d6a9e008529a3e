package runchoice

import (
	"maps"
	"slices"
	"testing"
	"time"
)

func TestPoolsOfTwoImports(t *testing.T) {
	for name, c := range map[string]struct {
		request Request
		runs    []int64
	}{
		"a query": {Request{}, []int64{8, 9, 10, 11, 12, 13}},
		"a list":  {Request{Listed: true}, []int64{1, 2, 3, 4, 5, 6, 8, 9, 10, 11, 12, 13}},
		"a gate":  {Request{Listed: true, Pooled: true}, []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13}},
	} {
		var sessions []*Experiment
		for run := range int64(14) {
			cells := []*Cell{{Runs: []int64{run}}}
			sessions = append(sessions, &Experiment{ID: 1 + run/7, Newest: time.Unix(run, 0), Imported: true, FewestRepeats: 4, Cells: cells})
		}
		chosen := New(Setups{Values: [][]string{{}}}, sessions, c.request).Current()
		got := slices.Sorted(maps.Keys(chosen.Runs()))
		if !slices.Equal(got, c.runs) {
			t.Errorf("%s pools the runs %v, want %v", name, got, c.runs)
		}
	}
}
