package runchoice

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/history"
)

func TestPoolsOfTwoImports(t *testing.T) {
	const sessions = 20 // each import has half of them
	steady := func(int) history.Period { return history.Period{} }
	step := func(run int) history.Period { return history.Period{Steps: run / 18} }
	driftUntil := func(end int) func(int) history.Period {
		return func(run int) history.Period { return history.Period{Drift: min(run, end)} }
	}
	span := func(from, until int64) (runs []int64) {
		for run := from; run < until; run++ {
			runs = append(runs, run)
		}
		return runs
	}
	for name, c := range map[string]struct {
		request Request
		period  func(run int) history.Period
		runs    []int64
	}{
		"a query":                    {Request{}, steady, span(0, 20)},
		"a query after a step":       {Request{}, step, span(18, 20)},
		"a query during a drift":     {Request{}, driftUntil(19), span(14, 20)},
		"a query just after a drift": {Request{}, driftUntil(17), span(14, 20)},
		"a query long after a drift": {Request{}, driftUntil(8), span(8, 20)},
		"a list":                     {Request{Listed: true}, steady, span(0, 20)},
		"a list during a drift":      {Request{Listed: true}, driftUntil(19), append(span(4, 10), span(14, 20)...)},
		"a gate ignores the history": {Request{Listed: true, Pooled: true}, step, span(0, 20)},
	} {
		var experiments []*Experiment
		periods := map[int64]history.Period{}
		for run := range int64(sessions) {
			cells := []*Cell{{Runs: []int64{run}}}
			experiments = append(experiments, &Experiment{ID: 1 + 2*run/sessions, Newest: time.Unix(run, 0), Imported: true, FewestRepeats: 4, Cells: cells})
			periods[run] = c.period(int(run))
		}
		c.request.Periods = func() map[int64]history.Period { return periods }
		chosen := New(Setups{Values: [][]string{{}}}, experiments, c.request).Current()
		got := slices.Sorted(maps.Keys(chosen.Runs()))
		if !slices.Equal(got, c.runs) {
			t.Errorf("%s pools the runs %v, want %v", name, got, c.runs)
		}
	}
}
