package resultstest

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// SizingMultiples holds the multiples of the stated load that a modelled sizing plans.
var SizingMultiples = []float64{0.25, 0.5, 1, 2, 4}

const sizingRepeats = 3

// ModelledStore has a p99 of 10 ms up to its capacity, and of 1 s above. All limits are multiples of
// the stated load, and 0 means none.
type ModelledStore struct {
	Name       string
	Capacity   float64
	Machine    float64 // above this, the shared cores are saturated
	Backlog    float64 // above this, operations pile up, although those that start are fast
	Borderline bool    // it misses the target in its second run
	Crash      float64 // above this, a node exits
	Outage     time.Duration
	NoFailover bool // writes resume only after the restart
	Declared   bool // its driver declares that it has no failover
	FirstFlaw  Flaw // of its first run
}

// SizingArchive is an archive in memory for the runs of a sizing experiment.
type SizingArchive struct{ *LawArchive }

// Workloads returns the only workload, which writes at a fixed rate.
func (SizingArchive) Workloads(context.Context) ([]record.Workload, error) {
	const source = `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10}, phases: [
  {name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: p, mix: {set: 1}, rate: 100, for: 10s}]}`
	return []record.Workload{{Name: "w", Version: 1, SHA256: "w", Source: source}}, nil
}

// Exceeds reports whether a multiple is above a limit. A limit of 0 means none.
func Exceeds(multiple, limit float64) bool { return limit > 0 && multiple > limit }

// Execute archives one run of a store.
func (a SizingArchive) Execute(store ModelledStore, planned sizing.NeededRun) {
	run := a.Template
	run.ID = int64(len(a.Archived) + 1)
	run.Experiment = 1
	run.Position = planned.Position
	run.Store = store.Name
	run.Threads = 1000
	if store.Declared {
		run.Guarantees = append([]byte(`{"no_failover":true,`), run.Guarantees[1:]...)
	}
	run.Params = map[string]string{ramp.Param: ramp.Format(SizingMultiples)}
	if !slices.ContainsFunc(a.Archived, func(r record.Account) bool { return r.Store == store.Name }) {
		a.addFlaw(&run, store.FirstFlaw)
	}
	missesOnce := store.Borderline && planned.Position/2 == 1
	var account record.Account
	add := func(phase string, multiple float64) {
		p99 := 10 * time.Millisecond
		if Exceeds(multiple, store.Capacity) || Exceeds(multiple, store.Machine) || missesOnce {
			p99 = time.Second
		}
		if Exceeds(multiple, store.Machine) {
			account.PhaseValues = append(account.PhaseValues, record.PhaseValue{RunID: run.ID, Phase: phase, Name: metric.CPUBusy, Value: 0.99})
		}
		if Exceeds(multiple, store.Backlog) {
			warning.Add(&run, warning.RateNotReached.New(
				warning.Phase(phase), warning.Int("unstarted", 500), warning.Count("arrivals", 1000, "operation"), warning.Fraction(0.5),
			))
		}
		if Exceeds(multiple, store.Crash) && run.LostNodes == 0 {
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
		outage := store.Outage
		if store.NoFailover {
			outage = 7 * time.Second
		}
		account.Faults = []record.Fault{{
			RunID: run.ID, Phase: "p_failover", Action: "kill", Target: "leader", Injected: time.Second, Lifted: 6 * time.Second,
			Recovery: &record.Recovery{Outage: outage, FirstAck: &outage, Recovered: &outage, RateBefore: 100},
		}}
	}
	account.Run = run
	a.Archived = append(a.Archived, account)
}

// PlannedSizing returns an experiment on three nodes of each store.
func PlannedSizing(stores []string, multiples []float64) *sizing.Sizing {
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

// JudgePlanned judges a planned experiment by its runs so far.
func JudgePlanned(t *testing.T, from targetcheck.Source, runs []record.Account, s *sizing.Sizing, targets []string) *concluded.Comparison {
	t.Helper()
	var ids []int64
	for _, r := range runs {
		ids = append(ids, r.ID)
	}
	c := concluded.Empty()
	var err error
	if len(ids) > 0 {
		c, err = concluded.OfRead(reader.Runs(t.Context(), from, ids, Everything(t), difference.Needs{Latency: true, Lost: true}))
	}
	testenv.Must(t, err)
	testenv.Must(t, sizing.Judge(t.Context(), c.Comparison, from, s, targets))
	return c
}

// NewSizingArchive returns an empty archive.
func NewSizingArchive(t *testing.T) SizingArchive {
	return SizingArchive{NewLawArchive(t, metric.Of("p99"), "store")}
}
