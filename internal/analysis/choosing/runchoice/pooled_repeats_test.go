package runchoice

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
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

func TestOnlyValidAndSteadyResultsExtendAPool(t *testing.T) {
	const nights = 12
	moving := func(rate float64) func(int) float64 {
		return func(night int) float64 { return 1 + rate*float64(night) + 0.02*float64(night%2) }
	}
	oneBadNight := func(night int) float64 { return 1 - 0.5*float64(night/10-night/11) }
	for name, c := range map[string]struct {
		speed   func(night int) float64
		invalid []int
		pooled  int
	}{
		"steady":                  {moving(0), nil, nights},
		"a negligible trend":      {moving(0.002), nil, nights},
		"one bad night":           {oneBadNight, nil, nights},
		"a fall":                  {moving(-0.015), nil, 6},
		"a rise":                  {moving(0.015), nil, 6},
		"an old invalid night":    {moving(0), []int{2}, 9},
		"a recent invalid night":  {moving(0), []int{10}, 6},
		"all nights were invalid": {moving(0), []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}, 6},
	} {
		var experiments []*Experiment
		for night := range nights {
			cell := &Cell{Runs: []int64{int64(night)}, Results: make([]Moments, 1), Invalid: slices.Contains(c.invalid, night)}
			cell.Results[0].Add(math.Log(c.speed(night)))
			experiments = append(experiments, &Experiment{ID: 1, Newest: time.Unix(int64(night), 0), FewestRepeats: 4, Cells: []*Cell{cell}})
		}
		setups := Setups{Values: [][]string{{}}}
		for _, listed := range []bool{false, true} {
			request := Request{Listed: listed, Periods: func() map[int64]history.Period { return nil }}
			runs := New(setups, experiments, request).Current().Runs()
			if len(runs) != c.pooled || !runs[nights-1] {
				t.Errorf("%s, listed = %v: the pool is %v, want the newest %d", name, listed, runs, c.pooled)
			}
		}
		if judged := ForGate(setups, experiments, nil); len(judged) != nights {
			t.Errorf("%s: a gate judges only %v", name, judged)
		}
	}
}
