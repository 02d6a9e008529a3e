package results_test

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
)

// These tests execute the runs that a sizing experiment asks for on modelled stores.

// size executes a sizing experiment, for at most `runs` runs.
func size(t *testing.T, a resultstest.SizingArchive, runs int, stores []resultstest.ModelledStore, targets ...string) *verdict.Verdict {
	t.Helper()
	attempted := map[int]bool{}
	var names []string
	for _, store := range stores {
		names = append(names, store.Name)
	}
	for {
		s := resultstest.PlannedSizing(names, resultstest.SizingMultiples)
		c := resultstest.JudgePlanned(t, a, a.Archived, s, targets)
		needed := s.Needed(func(position int) bool { return !attempted[position] })
		if len(needed) == 0 || len(attempted) == runs {
			return verdict.OfSizing(s, verdict.CountAttempts(c.Comparison, 0).Violated)
		}
		attempted[needed[0].Position] = true
		a.Execute(stores[needed[0].Position%len(stores)], needed[0])
	}
}

const unlimited = -1

func TestSizingOfOneCandidate(t *testing.T) {
	for name, c := range map[string]struct {
		store    resultstest.ModelledStore
		target   string
		result   sizing.StepResult
		headroom string
		machine  bool
		runs     int
	}{
		"ample":                     {resultstest.ModelledStore{}, "p99<50ms", sizing.StepPass, "≥ 4×", false, 2},
		"some headroom":             {resultstest.ModelledStore{Capacity: 3}, "p99<50ms", sizing.StepPass, "2–4×", false, 2},
		"close to the target":       {resultstest.ModelledStore{Capacity: 3}, "p99<11ms", sizing.StepPass, "2–4×", false, 3},
		"a target on the phase":     {resultstest.ModelledStore{Capacity: 3}, "p/set:p99<50ms", sizing.StepPass, "2–4×", false, 2},
		"too slow":                  {resultstest.ModelledStore{Capacity: 0.7}, "p99<50ms", sizing.StepFail, "0.5–1×", false, 3},
		"far too slow":              {resultstest.ModelledStore{Capacity: 0.1}, "p99<50ms", sizing.StepFail, "< 0.25×", false, 2},
		"the machine above":         {resultstest.ModelledStore{Machine: 3}, "p99<50ms", sizing.StepPass, "≥ 2×", true, 2},
		"the machine below":         {resultstest.ModelledStore{Machine: 0.7}, "p99<50ms", sizing.StepNotJudged, "≥ 0.5×", true, 3},
		"a backlog":                 {resultstest.ModelledStore{Backlog: 1.5}, "p99<50ms", sizing.StepPass, "1–2×", false, 2},
		"a crash under overload":    {resultstest.ModelledStore{Crash: 3}, "p99<50ms", sizing.StepPass, "2–4×", false, 2},
		"a fast enough failover":    {resultstest.ModelledStore{Outage: time.Second}, "outage<2s", sizing.StepPass, "≥ 4×", false, 2},
		"too slow a failover":       {resultstest.ModelledStore{Outage: 3 * time.Second}, "outage<2s", sizing.StepFail, "≥ 4×", false, 2},
		"a run that lost data":      {resultstest.ModelledStore{FirstFlaw: resultstest.LostData}, "p99<50ms", sizing.StepFail, "–", false, 1},
		"a plugin that crashed":     {resultstest.ModelledStore{FirstFlaw: resultstest.Crashed}, "p99<50ms", sizing.StepNotJudged, "–", false, 3},
		"a node lost at some point": {resultstest.ModelledStore{FirstFlaw: resultstest.LostNode}, "p99<50ms", sizing.StepNotJudged, "–", false, 3},
		"a missing value":           {resultstest.ModelledStore{}, "memory<1GiB", sizing.StepNotJudged, "–", false, 2},
	} {
		t.Run(name, func(t *testing.T) {
			a := resultstest.NewSizingArchive(t)
			c.store.Name = "alpha"
			v := size(t, a, unlimited, []resultstest.ModelledStore{c.store}, c.target)
			got := v.Sizing.Candidates[0]
			if got.Result != c.result || got.FormatHeadroom() != c.headroom || got.MachineLimited != c.machine || len(a.Archived) != c.runs {
				t.Errorf("result %q, headroom %q, machine-limited %v after %d runs; want %q, %q, %v after %d\n%q",
					got.Result, got.FormatHeadroom(), got.MachineLimited, len(a.Archived), c.result, c.headroom, c.machine, c.runs, v.Sizing.Details)
			}
			if (v.Status == verdict.Pass) != (c.result == sizing.StepPass) {
				t.Errorf("the verdict is %q", v.Status)
			}
		})
	}
}

func TestSizingSaysWhoMeetsTheTarget(t *testing.T) {
	for name, c := range map[string]struct {
		alpha, beta resultstest.ModelledStore
		status      verdict.Status
		says        []string
	}{
		"all":        {resultstest.ModelledStore{}, resultstest.ModelledStore{Capacity: 3}, verdict.Pass, []string{"alpha and beta meet p99 < 50 ms.", "speed need not decide"}},
		"one":        {resultstest.ModelledStore{Capacity: 0.7}, resultstest.ModelledStore{}, verdict.Pass, []string{"beta meets p99 < 50 ms", "alpha misses", "Only beta (3 nodes) meets"}},
		"borderline": {resultstest.ModelledStore{Borderline: true}, resultstest.ModelledStore{}, verdict.Pass, []string{"alpha misses", "Only beta (3 nodes) meets"}},
		"none":       {resultstest.ModelledStore{Capacity: 0.7}, resultstest.ModelledStore{Capacity: 0.1}, verdict.TargetMissed, []string{"No candidate meets"}},
		"the machine": {resultstest.ModelledStore{Capacity: 0.1}, resultstest.ModelledStore{Machine: 0.3}, verdict.NotJudged,
			[]string{"This machine is the limit for beta"}},
	} {
		t.Run(name, func(t *testing.T) {
			c.alpha.Name = "alpha"
			c.beta.Name = "beta"
			v := size(t, resultstest.NewSizingArchive(t), unlimited, []resultstest.ModelledStore{c.alpha, c.beta}, "p99<50ms")
			text := strings.Join(v.Lines(), " ")
			if v.Status != c.status {
				t.Errorf("status %q, want %q", v.Status, c.status)
			}
			for _, fact := range c.says {
				if !strings.Contains(text, fact) {
					t.Errorf("%q lacks %q", text, fact)
				}
			}
		})
	}
}

func TestSizingReportsTheFailover(t *testing.T) {
	stores := []resultstest.ModelledStore{{Name: "alpha", Outage: 1500 * time.Millisecond}, {Name: "beta", NoFailover: true}}
	candidates := size(t, resultstest.NewSizingArchive(t), unlimited, stores, "p99<50ms").Sizing.Candidates
	for i, want := range []string{"1.5 s", "> 5.0 s"} {
		if got := candidates[i].FormatOutages(); got != want || len(candidates[i].Outages) != 2 {
			t.Errorf("%s has %d outages of %s, want 2 of %s", stores[i].Name, len(candidates[i].Outages), got, want)
		}
	}
}

func TestSizingPassesOnlyWhenItHasEnded(t *testing.T) {
	a := resultstest.NewSizingArchive(t)
	stores := []resultstest.ModelledStore{{Name: "alpha", FirstFlaw: resultstest.Crashed}}
	for _, execution := range []struct {
		runs int
		want verdict.Status
	}{
		{2, verdict.NotJudged},
		{unlimited, verdict.Pass}, // a resume repeats the run that crashed
	} {
		if v := size(t, a, execution.runs, stores, "p99<50ms"); v.Status != execution.want {
			t.Errorf("after %d runs the status is %q, want %q", len(a.Archived), v.Status, execution.want)
		}
	}
	interrupted := size(t, resultstest.NewSizingArchive(t), 1, []resultstest.ModelledStore{{Name: "alpha"}}, "p99<50ms")
	if interrupted.Status == verdict.Pass {
		t.Error("an experiment with an unconfirmed result has passed")
	}
}
