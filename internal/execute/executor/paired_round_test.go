package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// pairedWorld is a world whose plugins take turns. Each turn is a call such as "turn a slice 50ms".
type pairedWorld struct {
	*world
	latency   map[string]time.Duration    // by store; default 1 ms
	keysFor   map[string]int              // slices after which a store runs out of keys
	warmUp    time.Duration               // that passes on a run's clock
	fullSpeed string                      // the store whose runs have that stage
	loadOf    func(store string) loadFunc // reports a run after its last turn
}

type loadFunc = func(context.Context, protocol.RunRequest, protocol.Sink) error

func newPairedWorld(t *testing.T) *pairedWorld {
	w := &pairedWorld{world: newWorld(t), latency: map[string]time.Duration{}, keysFor: map[string]int{}}
	w.Launcher = w
	w.loadOf = func(string) loadFunc { return steady }
	return w
}

func (w *pairedWorld) Launch(ctx context.Context, store string, env map[string]string) (Plugin, error) {
	p, err := w.world.Launch(ctx, store, env)
	p.Loads = &turnTaker{fakePlugin: fakePlugin{w.world, store}, paired: w, over: make(chan error, 1)}
	return p, err
}

type turnTaker struct {
	fakePlugin
	paired        *pairedWorld
	steps, slices int
	at            time.Duration
	over          chan error
}

// turns returns the names of a run's steps.
func (t *turnTaker) turns(slice time.Duration) []string {
	steps := []string{"open", "warm", "verify", "slice " + slice.String(), "verify", "close"}
	if t.store == t.paired.fullSpeed {
		return slices.Insert(steps, 1, "full speed", "verify")
	}
	return steps
}

func (t *turnTaker) Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	select {
	case err := <-t.over:
		if err != nil {
			return err
		}
		return t.paired.loadOf(t.store)(ctx, r, sink)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t *turnTaker) Turn(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error) {
	step := t.turns(turn.Slice)[t.steps]
	if err := t.call(ctx, "turn %s %s", t.store, step); err != nil || step == "close" {
		t.over <- err
		return protocol.TurnResult{Finished: true}, nil
	}
	took := turn.Slice
	if step == "warm" {
		took = t.paired.warmUp
	}
	t.at += took
	result := protocol.TurnResult{At: t.at, Ops: int64(took / max(t.paired.latency[t.store], time.Millisecond))}
	if turn.Slice > 0 {
		t.slices++
		result.More = !turn.Last && t.slices != t.paired.keysFor[t.store]
	}
	if !result.More {
		t.steps++
	}
	return result, nil
}

// steps returns the turns that were taken, with the store names removed, and the order in
// which the stores took them.
func (w *pairedWorld) steps() (steps []string, order string) {
	for _, call := range w.calls {
		if fields := strings.SplitN(call, " ", 3); fields[0] == "turn" {
			steps, order = append(steps, fields[2]), order+fields[1]
		}
	}
	return steps, order
}

func TestSidesTakeEqualTurns(t *testing.T) {
	warmUpFor := func(d time.Duration) func(*pairedWorld) {
		return func(w *pairedWorld) {
			w.latency["a"] = 25 * time.Millisecond
			w.warmUp = d
		}
	}
	for name, c := range map[string]struct {
		change func(*pairedWorld)
		want   []string // slices of each side
	}{
		"fast operations":       {func(*pairedWorld) {}, []string{"50ms", "50ms", "50ms", "50ms", "60ms"}},
		"at most doubling":      {func(w *pairedWorld) { w.latency["a"] = 25 * time.Millisecond }, []string{"50ms", "100ms", "110ms"}},
		"the slowest side sets": {func(w *pairedWorld) { w.latency["b"] = 3125 * time.Microsecond }, []string{"50ms", "62.5ms", "62.5ms", "85ms"}},
		"a short warm-up tells": {warmUpFor(500 * time.Millisecond), []string{"130ms", "130ms"}},
		"a moment does not":     {warmUpFor(100 * time.Millisecond), []string{"50ms", "100ms", "110ms"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newPairedWorld(t)
			c.change(w)
			if outcome, err := w.Execute(t.Context(), plantest.Paired(t, plantest.Repeated(1))); err != nil || outcome.Complete != 2 {
				t.Fatalf("%+v, %v", outcome, err)
			}
			want := []string{"open", "open", "warm", "warm", "verify", "verify"}
			for _, slice := range c.want {
				want = append(want, "slice "+slice, "slice "+slice)
			}
			want = append(want, "verify", "verify", "close", "close")
			steps, order := w.steps()
			if !slices.Equal(steps, want) {
				t.Errorf("turns %q, want %q", steps, want)
			}
			if !strings.HasPrefix(w.asked("deploy", "turn"), "deploy cluster 1, deploy cluster 2, turn") {
				t.Errorf("a turn came before all sides were deployed: %s", w.asked("deploy", "turn"))
			}
			var cycles []string
			for cycle := range slices.Chunk([]byte(order), 2) {
				cycles = append(cycles, string(cycle))
			}
			if slices.Sort(cycles); !slices.Equal(slices.Compact(cycles), []string{"ab", "ba"}) {
				t.Errorf("the order is %s, want both sides in every cycle, in varying order", order)
			}
			for _, run := range w.runs {
				if !strings.Contains(string(run.Setup), `"paired":true`) || !strings.Contains(run.history(), fmt.Sprintf("create: %d slices", len(c.want))) {
					t.Errorf("setup %s, events %s", run.Setup, run.history())
				}
			}
		})
	}
}

func TestATimedPhaseEndsForAllWhenASideRunsOutOfKeys(t *testing.T) {
	w := newPairedWorld(t)
	w.keysFor["a"] = 2
	if _, err := w.Execute(t.Context(), plantest.Paired(t, plantest.Repeated(1))); err != nil {
		t.Fatal(err)
	}
	if got, want := w.asked("turn b slice"), "turn b slice 50ms, turn b slice 50ms, turn b slice 0s"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAFailedSideEndsItsRoundOnly(t *testing.T) {
	for _, call := range []string{"launch a", "deploy cluster 2", "turn a warm", "turn b slice 50ms", "turn a close", "close cluster 1"} {
		t.Run(call, func(t *testing.T) {
			w := newPairedWorld(t)
			broken, first := errors.New("broken"), true
			w.on[call] = func() error {
				if !first {
					return nil
				}
				first = false
				return broken
			}
			outcome, err := w.Execute(t.Context(), plantest.Paired(t, plantest.Repeated(2)))
			if err != nil || outcome.Failed != 1 || outcome.Complete != 2 || !errors.Is(outcome.Failure, broken) {
				t.Fatalf("%+v, %v: %s", outcome, err, w.ended())
			}
			partner := w.runs[0]
			if partner.failure != "" {
				partner = w.runs[1]
			}
			if partner.state != "interrupted" || !strings.Contains(strings.Join(partner.warnings, "\n"), "the round was abandoned because run ") {
				t.Errorf("the other side is %s, with the warnings %q", partner.state, partner.warnings)
			}
		})
	}
}

func TestAnInterruptEndsAllSides(t *testing.T) {
	w := newPairedWorld(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	w.on["turn b slice 50ms"] = func() error { interrupt(); return nil }
	if _, err := w.Execute(ctx, plantest.Paired(t, plantest.Repeated(2))); !errors.Is(err, context.Canceled) || w.ended() != "interrupted, interrupted" {
		t.Errorf("%v: %s", err, w.ended())
	}
}

func TestSliceWarnings(t *testing.T) {
	one := &side{running: &running{run: experiment.PlannedRun{RunTerms: design.RunTerms{Threads: 1}}}}
	for name, c := range map[string]struct {
		tally tally
		want  string
	}{
		"little deferred work": {tally{slices: 40, ops: 2000, took: 2 * time.Second, idle: 2 * time.Second, deferred: 0.1}, ""},
		"much deferred work":   {tally{slices: 40, ops: 2000, took: 2 * time.Second, idle: 2 * time.Second, deferred: 1}, "during the other sides' slices"},
		"too short to tell":    {tally{slices: 2, ops: 100, took: time.Second / 10, idle: time.Second / 10, deferred: 0.05}, ""},
		"slow operations":      {tally{slices: 4, ops: 8, took: 4 * time.Second}, "is too long for time slices"},
	} {
		c.tally.side = one
		if got := strings.Join(warning.Texts(c.tally.warnings(2)), "\n"); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestSlicesExcludeTheBoundariesOfAPhase(t *testing.T) {
	const ms = time.Millisecond
	r := &running{side: &side{}}
	stage := load.Stage{Name: "p"}
	meter := r.phaseMeter(t.Context())
	if _, known := r.used.elapsed("p", 100*ms); known {
		t.Error("a phase that has not begun has a duration")
	}
	meter(stage, 200*ms, false)
	if got, _ := r.used.elapsed("p", 250*ms); got != 50*ms {
		t.Errorf("after the first slice: %v", got)
	}
	meter(stage, 600*ms, true)
	if got, _ := r.used.elapsed("p", 771*ms); got != 400*ms {
		t.Errorf("after the last scrape: %v", got)
	}
}
