package results_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// These tests execute the runs that a sizing experiment asks for on modelled stores.

var sizingMultiples = []float64{0.25, 0.5, 1, 2, 4}

const sizingRepeats = 3

// modelledStore has a p99 of 10 ms up to its capacity, and of 1 s above. All limits are multiples of
// the stated load, and 0 means none.
type modelledStore struct {
	name       string
	capacity   float64
	machine    float64 // above this, the shared cores are saturated
	backlog    float64 // above this, operations pile up, although those that start are fast
	borderline bool    // it misses the target in its second run
	crash      float64 // above this, a node exits
	outage     time.Duration
	noFailover bool // writes resume only after the restart
	declared   bool // its driver declares that it has no failover
	firstFlaw  flaw // of its first run
}

type sizingArchive struct{ *lawArchive }

func (sizingArchive) Workloads(context.Context) ([]record.Workload, error) {
	const source = `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10}, phases: [
  {name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: p, mix: {set: 1}, rate: 100, for: 10s}]}`
	return []record.Workload{{Name: "w", Version: 1, SHA256: "w", Source: source}}, nil
}

func exceeds(multiple, limit float64) bool { return limit > 0 && multiple > limit }

// execute archives one run of a store.
func (a sizingArchive) execute(store modelledStore, planned sizing.NeededRun) {
	run := a.template
	run.ID = int64(len(a.accounts) + 1)
	run.Experiment = 1
	run.Position = planned.Position
	run.Store = store.name
	run.Threads = 1000
	if store.declared {
		run.Guarantees = append([]byte(`{"no_failover":true,`), run.Guarantees[1:]...)
	}
	run.Params = map[string]string{ramp.Param: ramp.Format(sizingMultiples)}
	if !slices.ContainsFunc(a.accounts, func(r record.Account) bool { return r.Store == store.name }) {
		a.addFlaw(&run, store.firstFlaw)
	}
	missesOnce := store.borderline && planned.Position/2 == 1
	var account record.Account
	add := func(phase string, multiple float64) {
		p99 := 10 * time.Millisecond
		if exceeds(multiple, store.capacity) || exceeds(multiple, store.machine) || missesOnce {
			p99 = time.Second
		}
		if exceeds(multiple, store.machine) {
			account.PhaseValues = append(account.PhaseValues, record.PhaseValue{RunID: run.ID, Phase: phase, Name: metric.CPUBusy, Value: 0.99})
		}
		if exceeds(multiple, store.backlog) {
			warning.Add(&run, warning.RateNotReached.New(warning.Phase(phase), warning.Int("unstarted", 500), warning.Count("arrivals", 1000, "operation"), warning.Fraction(0.5)))
		}
		if exceeds(multiple, store.crash) && run.LostNodes == 0 {
			run.LostNodes = 1
			warning.Add(&run, warning.NodeExited.New(warning.Node("node-1"), warning.Phase(phase)))
		}
		account.Phases = append(account.Phases, record.Phase{RunID: run.ID, Name: phase, Begun: true})
		account.Summaries = append(account.Summaries, record.Summary{
			RunID: run.ID, Phase: phase, Op: "set", Ops: 1000, Seconds: 10, Throughput: 100 * multiple,
			P99NS: int64(p99), ServiceP99NS: int64(p99), ServiceMeanNS: int64(time.Millisecond), ServiceP90NS: int64(time.Millisecond),
		})
	}
	for _, multiple := range ramp.Normalize(planned.Multiples) {
		phase := "p"
		if multiple != ramp.Stated {
			phase = fmt.Sprintf("p_%vx", multiple)
		}
		add(phase, multiple)
	}
	if planned.Failover {
		add("p_failover", ramp.Stated)
		outage := store.outage
		if store.noFailover {
			outage = 7 * time.Second
		}
		account.Faults = []record.Fault{{
			RunID: run.ID, Phase: "p_failover", Action: "kill", Target: "leader", Injected: time.Second, Lifted: 6 * time.Second,
			Recovery: &record.Recovery{Outage: outage, FirstAck: &outage, Recovered: &outage, RateBefore: 100},
		}}
	}
	account.Run = run
	a.accounts = append(a.accounts, account)
}

// plannedSizing returns an experiment on three nodes of each store.
func plannedSizing(stores []string, multiples []float64) *sizing.Sizing {
	s := &sizing.Sizing{Writes: 100}
	for i, store := range stores {
		c := &sizing.Candidate{Store: store, Setup: "3 nodes", Nodes: 3}
		for repeat := range sizingRepeats {
			c.Positions = append(c.Positions, repeat*len(stores)+i)
		}
		for _, multiple := range multiples {
			c.Steps = append(c.Steps, sizing.CapacityStep{Size: multiple})
		}
		s.Candidates = append(s.Candidates, c)
	}
	return s
}

// judgePlanned judges a planned experiment by its runs so far.
func judgePlanned(t *testing.T, from targetcheck.Source, runs []record.Account, s *sizing.Sizing, targets []string) *conclusion.Comparison {
	t.Helper()
	var ids []int64
	for _, r := range runs {
		ids = append(ids, r.ID)
	}
	c := conclusion.Empty()
	var err error
	if len(ids) > 0 {
		c, err = conclusion.OfRead(reader.Runs(t.Context(), from, ids, everything(t), difference.Needs{Latency: true, Lost: true}))
	}
	check(t, err)
	check(t, sizing.Judge(t.Context(), c.Comparison, from, s, targets))
	return c
}

// size executes a sizing experiment, for at most `runs` runs.
func size(t *testing.T, a sizingArchive, runs int, stores []modelledStore, targets ...string) *verdict.Verdict {
	t.Helper()
	attempted := map[int]bool{}
	var names []string
	for _, store := range stores {
		names = append(names, store.name)
	}
	for {
		s := plannedSizing(names, sizingMultiples)
		c := judgePlanned(t, a, a.accounts, s, targets)
		needed := s.Needed(func(position int) bool { return !attempted[position] })
		if len(needed) == 0 || len(attempted) == runs {
			return verdict.OfSizing(s, verdict.CountAttempts(c.Comparison, 0).Violated)
		}
		attempted[needed[0].Position] = true
		a.execute(stores[needed[0].Position%len(stores)], needed[0])
	}
}

func newSizingArchive(t *testing.T) sizingArchive {
	return sizingArchive{newLawArchive(t, metric.Of("p99"), "store")}
}

const unlimited = -1

func TestSizingOfOneCandidate(t *testing.T) {
	for name, c := range map[string]struct {
		store    modelledStore
		target   string
		result   sizing.StepResult
		headroom string
		machine  bool
		runs     int
	}{
		"ample":                     {modelledStore{}, "p99<50ms", sizing.StepPass, "≥ 4×", false, 2},
		"some headroom":             {modelledStore{capacity: 3}, "p99<50ms", sizing.StepPass, "2–4×", false, 2},
		"close to the target":       {modelledStore{capacity: 3}, "p99<11ms", sizing.StepPass, "2–4×", false, 3},
		"a target on the phase":     {modelledStore{capacity: 3}, "p/set:p99<50ms", sizing.StepPass, "2–4×", false, 2},
		"too slow":                  {modelledStore{capacity: 0.7}, "p99<50ms", sizing.StepFail, "0.5–1×", false, 3},
		"far too slow":              {modelledStore{capacity: 0.1}, "p99<50ms", sizing.StepFail, "< 0.25×", false, 2},
		"the machine above":         {modelledStore{machine: 3}, "p99<50ms", sizing.StepPass, "≥ 2×", true, 2},
		"the machine below":         {modelledStore{machine: 0.7}, "p99<50ms", sizing.StepNotJudged, "≥ 0.5×", true, 3},
		"a backlog":                 {modelledStore{backlog: 1.5}, "p99<50ms", sizing.StepPass, "1–2×", false, 2},
		"a crash under overload":    {modelledStore{crash: 3}, "p99<50ms", sizing.StepPass, "2–4×", false, 2},
		"a fast enough failover":    {modelledStore{outage: time.Second}, "outage<2s", sizing.StepPass, "≥ 4×", false, 2},
		"too slow a failover":       {modelledStore{outage: 3 * time.Second}, "outage<2s", sizing.StepFail, "≥ 4×", false, 2},
		"a run that lost data":      {modelledStore{firstFlaw: lostData}, "p99<50ms", sizing.StepFail, "–", false, 1},
		"a plugin that crashed":     {modelledStore{firstFlaw: crashed}, "p99<50ms", sizing.StepNotJudged, "–", false, 3},
		"a node lost at some point": {modelledStore{firstFlaw: lostNode}, "p99<50ms", sizing.StepNotJudged, "–", false, 3},
		"a missing value":           {modelledStore{}, "memory<1GiB", sizing.StepNotJudged, "–", false, 2},
	} {
		t.Run(name, func(t *testing.T) {
			a := newSizingArchive(t)
			c.store.name = "alpha"
			v := size(t, a, unlimited, []modelledStore{c.store}, c.target)
			got := v.Sizing.Candidates[0]
			if got.Result != c.result || got.FormatHeadroom() != c.headroom || got.MachineLimited != c.machine || len(a.accounts) != c.runs {
				t.Errorf("result %q, headroom %q, machine-limited %v after %d runs; want %q, %q, %v after %d\n%q",
					got.Result, got.FormatHeadroom(), got.MachineLimited, len(a.accounts), c.result, c.headroom, c.machine, c.runs, v.Sizing.Details)
			}
			if (v.Status == verdict.Pass) != (c.result == sizing.StepPass) {
				t.Errorf("the verdict is %q", v.Status)
			}
		})
	}
}

func TestSizingSaysWhoMeetsTheTarget(t *testing.T) {
	for name, c := range map[string]struct {
		alpha, beta modelledStore
		status      verdict.Status
		says        []string
	}{
		"all":        {modelledStore{}, modelledStore{capacity: 3}, verdict.Pass, []string{"alpha and beta meet p99 < 50 ms.", "speed need not decide"}},
		"one":        {modelledStore{capacity: 0.7}, modelledStore{}, verdict.Pass, []string{"beta meets p99 < 50 ms", "alpha misses", "Only beta (3 nodes) meets"}},
		"borderline": {modelledStore{borderline: true}, modelledStore{}, verdict.Pass, []string{"alpha misses", "Only beta (3 nodes) meets"}},
		"none":       {modelledStore{capacity: 0.7}, modelledStore{capacity: 0.1}, verdict.TargetMissed, []string{"No candidate meets"}},
		"the machine": {modelledStore{capacity: 0.1}, modelledStore{machine: 0.3}, verdict.NotJudged,
			[]string{"This machine is the limit for beta"}},
	} {
		t.Run(name, func(t *testing.T) {
			c.alpha.name = "alpha"
			c.beta.name = "beta"
			v := size(t, newSizingArchive(t), unlimited, []modelledStore{c.alpha, c.beta}, "p99<50ms")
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
	stores := []modelledStore{{name: "alpha", outage: 1500 * time.Millisecond}, {name: "beta", noFailover: true}}
	candidates := size(t, newSizingArchive(t), unlimited, stores, "p99<50ms").Sizing.Candidates
	for i, want := range []string{"1.5 s", "> 5.0 s"} {
		if got := candidates[i].FormatOutages(); got != want || len(candidates[i].Outages) != 2 {
			t.Errorf("%s has %d outages of %s, want 2 of %s", stores[i].name, len(candidates[i].Outages), got, want)
		}
	}
}

func TestSizingPassesOnlyWhenItHasEnded(t *testing.T) {
	a := newSizingArchive(t)
	stores := []modelledStore{{name: "alpha", firstFlaw: crashed}}
	for _, execution := range []struct {
		runs int
		want verdict.Status
	}{
		{2, verdict.NotJudged},
		{unlimited, verdict.Pass}, // a resume repeats the run that crashed
	} {
		if v := size(t, a, execution.runs, stores, "p99<50ms"); v.Status != execution.want {
			t.Errorf("after %d runs the status is %q, want %q", len(a.accounts), v.Status, execution.want)
		}
	}
	interrupted := size(t, newSizingArchive(t), 1, []modelledStore{{name: "alpha"}}, "p99<50ms")
	if interrupted.Status == verdict.Pass {
		t.Error("an experiment with an unconfirmed result has passed")
	}
}
