package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/workload"
)

// sendEvenly sends a chunk of n operations that start within a period.
func sendEvenly(sink protocol.Sink, phase int, from, period time.Duration, n int, latency time.Duration) error {
	samples := make([]sample.Sample, n)
	for i := range samples {
		at := int64(from + period*time.Duration(i)/time.Duration(n))
		samples[i] = sample.Sample{Intended: at, Start: at, Latency: int64(latency), Op: sample.OpCreate}
	}
	return sink.Chunk(sample.Header{Phase: phase, Count: n}, sample.NewEncoder().Append(nil, samples))
}

// warmingStore is a store whose speed changes by a factor in the middle of the measured phase, unless it was warmed up for long enough.
type warmingStore struct {
	needs  time.Duration
	factor float64
	fails  bool // a request
}

func (w warmingStore) load(_ context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	warmUp, measured := r.Load.Phases[0], r.Load.Phases[1]
	at := warmUp.For
	if warmUp.Auto != nil {
		at = warmUp.Auto.Min
	}
	factor := w.factor
	if at >= w.needs {
		factor = 1
	}
	half := measured.For / 2
	later := int(400 * factor)
	if measured.Rate > 0 {
		later = 400
	}
	err := errors.Join(
		r.Load.Validate(),
		sink.Started(time.Now(), ""),
		sink.PhaseStarted(0, 0),
		sink.PhaseEnded(0, at, 10, 0),
		sink.PhaseStarted(1, at),
		sendEvenly(sink, 1, at, half, 400, time.Millisecond),
		sendEvenly(sink, 1, at+half, half, later, time.Duration(1e6/factor)),
	)
	if w.fails {
		err = errors.Join(err, sink.Failure(1, record.Failure{Count: 1, Error: "refused"}))
	}
	return errors.Join(err, sink.PhaseEnded(1, at+measured.For, int64(400+later), 0), sink.Finished(protocol.Finished{}))
}

// warmedUpFor returns a change to a workload with a warm-up, and a measured phase with further fields.
func warmedUpFor(t *testing.T, warmUp, fields string) func(*experiment.Spec) {
	t.Helper()
	definition, err := workload.Parse("w.yaml", []byte(`{name: w, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 1},
  phases: [{name: warm, warmup: true, mix: {create: 1}, for: `+warmUp+`}, {name: create, for: 4s, `+fields+`}]}`))
	if err != nil {
		t.Fatal(err)
	}
	return func(s *experiment.Spec) { s.Workloads = []experiment.Workload{{Definition: definition}} }
}

// trendsOfRuns lists each run's state and its warnings about an improvement.
func (w *world) trendsOfRuns() string {
	var runs []string
	for _, r := range w.runs {
		text := string(r.state)
		for _, d := range r.added {
			if d.Code == warning.StillImproving.Code || d.Code == warning.WarmUpRepeated.Code {
				text += " " + d.Code
			}
			if d.Code == warning.StillImproving.Code && d.Strings["after"] == "" {
				text += " as chosen"
			}
			if d.Strings["after"] == warning.AfterLongerWarmUp {
				text += " again"
			}
		}
		runs = append(runs, text)
	}
	return strings.Join(runs, ", ")
}

func TestAnImprovingRunIsRepeatedOnce(t *testing.T) {
	const (
		closed   = "mix: {create: 1}"
		open     = closed + ", rate: 200"
		repeated = "interrupted still-improving warmup-repeated, "
	)
	slow := warmingStore{needs: 15 * time.Second, factor: 2}
	for name, c := range map[string]struct {
		warmUp, fields      string
		store               warmingStore
		chosen, reuse, busy bool
		want                string
	}{
		"steady":           {warmUp: "auto", fields: closed, want: "complete"},
		"slowing":          {warmUp: "auto", fields: open, store: warmingStore{needs: time.Hour, factor: 0.5}, want: "complete"},
		"throughput rises": {warmUp: "auto", fields: closed, store: slow, want: repeated + "complete"},
		"latency falls":    {warmUp: "auto", fields: open, store: slow, want: repeated + "complete"},
		"a reused cluster": {warmUp: "auto", fields: open, store: slow, reuse: true, want: repeated + "complete"},
		"a busy machine":   {warmUp: "auto", fields: open, store: slow, busy: true, want: "complete"},
		"beyond its noise": {warmUp: "auto", fields: open, store: warmingStore{needs: slow.needs, factor: 4}, busy: true, want: repeated + "complete"},
		"never steady":     {warmUp: "auto", fields: open, store: warmingStore{needs: time.Hour, factor: 2}, want: repeated + "complete still-improving again"},
		"a chosen warm-up": {warmUp: "auto", fields: open, store: slow, chosen: true, want: "complete still-improving as chosen"},
		"a fixed warm-up":  {warmUp: "1s", fields: open, store: slow, want: "complete still-improving"},
		"a failed request": {warmUp: "auto", fields: open, store: warmingStore{needs: time.Hour, factor: 2, fails: true}, want: "complete still-improving"},
		"draining keys":    {warmUp: "auto", fields: "mix: {create: 1, delete: 2}", store: slow, want: "complete"},
		"a ramp":           {warmUp: "auto", fields: open + ", rate-to: 400, steps: 2", store: slow, want: "complete"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.load = c.store.load
			if c.busy {
				w.interference = &record.Surroundings{ForeignCPUSeconds: 4}
			}
			plan := plantest.Plan(t, warmedUpFor(t, c.warmUp, c.fields))
			plan.ReuseClusters = c.reuse
			if c.chosen {
				plan.Runs[0].DefaultWarmUp = false
			}
			outcome, err := w.Execute(t.Context(), plan)
			if err != nil || outcome.Complete != 1 || outcome.Failed != 0 {
				t.Fatalf("%+v, %v", outcome, err)
			}
			expect(t, "runs", w.trendsOfRuns(), c.want)
			if len(w.clusters) != len(w.runs) {
				t.Errorf("%d runs had %d clusters", len(w.runs), len(w.clusters))
			}
		})
	}
}

func TestAnImprovingSideRepeatsItsWholeRound(t *testing.T) {
	slow := warmingStore{needs: 15 * time.Second, factor: 2}
	for name, c := range map[string]struct {
		a, b     warmingStore
		attempts int
	}{
		"one side improves":     {a: slow, attempts: 2},
		"the machine speeds up": {a: slow, b: slow, attempts: 1},
		"the rival had errors":  {a: slow, b: warmingStore{fails: true}, attempts: 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newPairedWorld(t)
			var mu sync.Mutex
			var warmUps []time.Duration
			w.loadOf = func(store string) loadFunc {
				return func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
					mu.Lock()
					defer mu.Unlock()
					warmUps = append(warmUps, r.Load.Phases[0].Auto.Min)
					return map[string]warmingStore{"a": c.a, "b": c.b}[store].load(ctx, r, sink)
				}
			}
			outcome, err := w.Execute(t.Context(), plantest.Paired(t, warmedUpFor(t, "auto", "mix: {create: 1}")))
			if err != nil || outcome.Complete != 2 || outcome.Failed != 0 {
				t.Fatalf("%+v, %v", outcome, err)
			}
			expect(t, "states", w.ended(), strings.Repeat("interrupted, ", 2*(c.attempts-1))+"complete, complete")
			want := []time.Duration{4 * time.Second, 4 * time.Second, 19 * time.Second, 19 * time.Second}[:2*c.attempts]
			if !slices.Equal(warmUps, want) {
				t.Errorf("the warm-ups took %v, want %v", warmUps, want)
			}
		})
	}
}
