package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// matrixWorld is a pairedWorld whose stores are reached over sockets. Its turns name the run by
// store, nodes and threads, as in "turn a/3/16 warm".
type matrixWorld struct {
	*pairedWorld
	embedded bool
	outcomes map[int]driver.IncidentKind    // of the warm-up, by threads
	requests map[string]protocol.RunRequest // by run name
}

func newMatrixWorld(t *testing.T) *matrixWorld {
	w := &matrixWorld{pairedWorld: newPairedWorld(t), requests: map[string]protocol.RunRequest{}}
	w.Launcher = w
	return w
}

func (w *matrixWorld) Launch(ctx context.Context, store string, env map[string]string) (Plugin, error) {
	p, err := w.pairedWorld.Launch(ctx, store, env)
	plugin := &matrixPlugin{turnTaker: p.Loads.(*turnTaker), matrix: w, named: make(chan struct{})}
	p.Setups, p.Loads = plugin, plugin
	return p, err
}

type matrixPlugin struct {
	*turnTaker
	matrix *matrixWorld
	named  chan struct{}
}

func (p *matrixPlugin) Prepare(context.Context, driver.Setup) (g driver.Guarantees, ports int, err error) {
	if !p.matrix.embedded {
		g.Connections = 1
	}
	return g, 2, nil
}

func (p *matrixPlugin) Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	p.store = fmt.Sprintf("%s/%d/%d", p.store, r.Setup.Nodes, r.Threads)
	p.mu.Lock()
	p.matrix.requests[p.store] = r
	p.mu.Unlock()
	close(p.named)
	if kind := p.matrix.outcomes[r.Threads]; kind != "" {
		if err := sink.Incident(0, driver.Incident{Kind: kind, Detail: p.store}); err != nil {
			return err
		}
	}
	return p.turnTaker.Run(ctx, r, sink)
}

func (p *matrixPlugin) Turn(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error) {
	<-p.named
	return p.turnTaker.Turn(ctx, turn)
}

// turns returns the runs that took a step, in order.
func (w *matrixWorld) turns(step string) (names []string) {
	for _, call := range w.calls {
		if fields := strings.Fields(call); fields[0] == "turn" && fields[2] == step {
			names = append(names, fields[1])
		}
	}
	return names
}

func (r *fakeRun) details(kind string) (details []string) {
	for _, e := range r.events {
		if e.Kind == kind {
			details = append(details, e.Detail)
		}
	}
	return details
}

func TestThreadCountsShareACluster(t *testing.T) {
	w := newMatrixWorld(t)
	if outcome, err := w.Execute(t.Context(), plantest.Matrix(t, plantest.Repeated(1))); err != nil || outcome.Complete != 12 {
		t.Fatalf("%+v, %v", outcome, err)
	}
	if closed := strings.Count(w.asked("close cluster"), "close"); len(w.clusters) != 4 || closed != 4 {
		t.Errorf("%d clusters were deployed and %d closed, want 4", len(w.clusters), closed)
	}
	prefixes := map[string]bool{}
	for i, name := range w.turns("warm") {
		r, want := w.requests[name], 500*time.Millisecond
		if i < 4 {
			want = time.Second
		}
		if got := r.Load.Phases[0].For; got != want || (r.Threads == 16) != (i < 4) || len(r.Setup.Endpoints) == 0 {
			t.Errorf("warm-up %d is that of %s, for %v on %q", i, name, got, r.Setup.Endpoints)
		}
		prefixes[r.KeyPrefix] = true
	}
	if len(prefixes) != 12 {
		t.Errorf("key prefixes: %v", prefixes)
	}
	orders := map[string]bool{}
	for cycle := range slices.Chunk(w.turns("slice"), 12) {
		orders[fmt.Sprint(cycle)] = true
		if slices.Sort(cycle); len(slices.Compact(cycle)) != 12 {
			t.Errorf("a cycle lacks a run: %q", cycle)
		}
	}
	if len(orders) < 2 {
		t.Errorf("the order of the slices is always %v", orders)
	}
	for _, run := range w.runs {
		if len(run.details(string(node.Serving))) != run.Nodes || len(run.details(sharedClusterEvent)) != 1 {
			t.Errorf("run %d has the events %s", run.ID(), run.history())
		}
	}
}

func TestThreadCountsKeepAScrapedClusterForSeveralSlices(t *testing.T) {
	w := newMatrixWorld(t)
	w.description.ServerMetrics = true
	if _, err := w.Execute(t.Context(), plantest.Matrix(t, plantest.Repeated(1))); err != nil {
		t.Fatal(err)
	}
	var threads []string
	for runs := range slices.Chunk(w.turns("slice"), 4) {
		suffix := runs[0][len("a/1"):]
		threads = append(threads, suffix)
		if slices.Sort(runs); !slices.Equal(runs, []string{"a/1" + suffix, "a/3" + suffix, "b/1" + suffix, "b/3" + suffix}) {
			t.Errorf("the clusters do not alternate with one thread count: %q", runs)
		}
	}
	if len(threads) != 3*3 { // 50 ms and 80 ms, then 130 ms
		t.Fatalf("want 3 slices for each run: %q", threads)
	}
	if order := slices.Compact(threads); len(order) != 5 || order[0] != order[4] || order[1] != order[3] {
		t.Errorf("the second cycle does not mirror the first: %q", order)
	}
}

func TestATimedPhaseHasAnEvenNumberOfCycles(t *testing.T) {
	for length, want := range map[time.Duration]int{
		100 * time.Millisecond: 2, 260 * time.Millisecond: 2, time.Second: 4, 1100 * time.Millisecond: 6, 2 * time.Second: 8, 5 * time.Second: 8, time.Minute: 60,
	} {
		p := slicedPhase{phase: load.Phase{For: length}, shortest: shortestSlice}
		cycles := 0
		for last := false; !last; cycles++ {
			turns := p.nextTurns(cycleEnd(length, cycles))
			last = turns[len(turns)-1].Last
		}
		if cycles != want || p.granted != length {
			t.Errorf("%v: %d cycles of %v together, want %d", length, cycles, p.granted, want)
		}
	}
}

func TestTheFirstSliceSuitsTheWarmUpsLatency(t *testing.T) {
	const ms = time.Millisecond
	for latency, want := range map[time.Duration]time.Duration{0: shortestSlice, ms: shortestSlice, 15 * ms: 300 * ms, time.Second: 500 * ms} {
		p := slicedPhase{phase: load.Phase{For: time.Second}, shortest: shortestSlice}
		p.expect(latency)
		p.expect(latency / 2)
		first := p.nextTurns(0)[0]
		if first.Slice != want || first.Last {
			t.Errorf("after a latency of %v: %+v, want a slice of %v and then another", latency, first, want)
		}
	}
}

func TestEmbeddedNodesAreNeverShared(t *testing.T) {
	w := newMatrixWorld(t)
	w.embedded = true
	plan := plantest.Matrix(t, func(s *experiment.Spec) { s.Stores, s.Setups[0].Nodes = []string{"a"}, []int{1} })
	if outcome, err := w.Execute(t.Context(), plan); err != nil || outcome.Complete != 3 || len(w.clusters) != 3 {
		t.Fatalf("%+v, %v, %d clusters", outcome, err, len(w.clusters))
	}
	if got := w.requests["a/1/1"].Load.Phases[0].For; got != time.Second {
		t.Errorf("a run with its own cluster warmed up for %v", got)
	}
}

func TestGuestsGetTheOutcomeOfTheOwnersWarmUp(t *testing.T) {
	for owner, guest := range map[driver.IncidentKind]driver.IncidentKind{record.WarmUpSteady: record.WarmUpNotSteady, record.WarmUpNotSteady: record.WarmUpSteady} {
		w := newMatrixWorld(t)
		w.outcomes = map[int]driver.IncidentKind{1: guest, 4: guest, 16: owner}
		if _, err := w.Execute(t.Context(), plantest.Matrix(t, plantest.Repeated(1))); err != nil {
			t.Fatal(err)
		}
		for _, run := range w.runs {
			name := fmt.Sprintf("%s/%d/16", run.Store, run.Nodes)
			text := warning.WarmUpNotSteady.New(warning.Detail(name)).Text
			warned := slices.ContainsFunc(run.warnings, func(got string) bool { return strings.Contains(got, text) })
			if !slices.Equal(run.details(string(owner)), []string{name}) || run.details(string(guest)) != nil || warned != (owner == record.WarmUpNotSteady) {
				t.Errorf("owner %s: run %d has the events %s and the warnings %q", owner, run.ID(), run.history(), run.warnings)
			}
		}
	}
}

func TestALostNodeCountsInEveryRunOnItsCluster(t *testing.T) {
	w := newMatrixWorld(t)
	w.on["turn a/3/4 warm"] = func() error {
		for _, c := range w.clusters {
			if len(c.nodes) == 3 {
				c.lose("node-2")
			}
		}
		return nil
	}
	if _, err := w.Execute(t.Context(), plantest.Matrix(t, func(s *experiment.Spec) { s.Stores = []string{"a"} })); err != nil {
		t.Fatal(err)
	}
	for _, run := range w.runs {
		if want := run.Nodes / 3; run.Run.LostNodes != want || len(run.details(string(node.Exited))) != want {
			t.Errorf("%d nodes, %d threads: lost %d, events %s", run.Nodes, run.Threads, run.Run.LostNodes, run.history())
		}
	}
}

func TestAFailureEndsOnlyTheRunsOnItsCluster(t *testing.T) {
	for call, want := range map[string]struct{ complete, failed int }{
		"launch a":              {6, 6},
		"deploy cluster 1":      {9, 1},
		"deploy cluster 4":      {9, 1},
		"turn a/3/4 open":       {9, 1},
		"turn a/3/16 warm":      {9, 1},
		"turn b/1/1 slice 50ms": {9, 1},
		"turn b/1/1 close":      {9, 1},
		"close cluster 2":       {9, 1},
	} {
		t.Run(call, func(t *testing.T) {
			w := newMatrixWorld(t)
			broken := w.fails(call)
			outcome, err := w.Execute(t.Context(), plantest.Matrix(t, plantest.Repeated(1)))
			if err != nil || outcome.Failed != want.failed || outcome.Complete != want.complete || !errors.Is(outcome.Failure, broken) {
				t.Errorf("%+v, %v: %s", outcome, err, w.ended())
			}
			for _, run := range w.runs {
				if run.state == record.Complete && !strings.Contains(run.history(), "260ms slices") {
					t.Errorf("a complete run lacks slices: %s", run.history())
				}
				if abandoned := strings.Contains(strings.Join(run.warnings, " "), "abandoned"); abandoned != (run.state == record.Interrupted) {
					t.Errorf("a run is %s, with the warnings %q", run.state, run.warnings)
				}
			}
		})
	}
}
