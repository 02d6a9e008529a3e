package executor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// distantStore is a slowStore whose requests and replies each take the time `delay`.
type distantStore struct {
	slowStore
	delay           time.Duration
	killed, started time.Time
}

func (s *distantStore) Leader(ctx context.Context) (string, error) {
	return "a", lasts(ctx, 4*s.delay)
}

func (s *distantStore) KillNode(ctx context.Context, _ string) error {
	s.killed = time.Now().Add(s.delay)
	return lasts(ctx, 2*s.delay)
}

func (s *distantStore) StartNode(ctx context.Context, _ string) error {
	s.started = time.Now().Add(3 * s.delay)
	return lasts(ctx, 4*s.delay+s.start)
}

func TestFaultTimesExcludeTransit(t *testing.T) {
	const s = time.Second
	for _, delay := range []time.Duration{0, 40 * time.Millisecond, 150 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			store := &distantStore{slowStore: slowStore{start: s, over: make(chan struct{})}, delay: delay}
			writer := new(faultKeeper)
			kill := load.Fault{Do: load.Kill, To: load.ToLeader, At: s, For: 2 * s}
			l := &load.Load{Phases: []load.Phase{{Name: "p", For: 2 * s, UntilRecovered: time.Minute, Faults: []load.Fault{kill}}}}
			f := &faults{
				run:     experiment.Run{Load: l},
				store:   faultTarget{cluster: store, setup: driver.Setup{Endpoints: store.Names()}, plugin: store},
				loaders: []Loader{store},
				writer:  writer,
				transit: transit{nodes: map[string]time.Duration{"a": delay, "b": delay, "c": delay}},
				running: t.Context(),
				freed:   func() {},
				faulted: map[string]bool{},
				zero:    time.Now(),
			}
			f.begin(l.Stages()[0], 0)
			<-store.over
			f.end()
			if from, to := store.killed.Sub(f.zero), store.started.Sub(f.zero); from != s || to != 3*s {
				t.Errorf("delay %v: the node was down from %v to %v", delay, from, to)
			}
			if got := writer.last; got.Injected != s || got.Lifted != 3*s || got.Restart != s || got.Undone != 4*s {
				t.Errorf("delay %v: archived %+v", delay, got)
			}
		})
	}
}

func TestRemoteStartIgnoresLateEventsAndFollowsDrift(t *testing.T) {
	const delay = 40 * time.Millisecond
	for _, drift := range []float64{0, 100e-6, -100e-6} {
		began := time.Unix(1000, 0)
		start := monitor.NewRemoteStart(delay)
		for second := range 3600 {
			at := time.Duration(second) * time.Second
			want := began.Add(time.Duration(drift * float64(at)))
			arrived := want.Add(at + delay)
			if second%3 != 1 {
				arrived = arrived.Add(700 * time.Millisecond)
			}
			off := start.Observe(at, arrived).Sub(want)
			if second > 0 && off.Abs() > 2*time.Millisecond {
				t.Fatalf("drift %g: off by %v after %v", drift, off, at)
			}
		}
	}
}

func TestASideClockStandsStillInTransit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &side{running: &running{transit: transit{generator: 40 * time.Millisecond}}}
		settle := s.startClock()
		time.Sleep(330 * time.Millisecond)
		settle()
		if got := s.clock.Elapsed(); got != 250*time.Millisecond {
			t.Errorf("the turn lasted %v", got)
		}
	})
}

func TestOnlySeveralGeneratorsNeedACoordinator(t *testing.T) {
	for want, cases := range map[bool][][]string{
		false: {nil, {experiment.Local}, {"ssh:load"}, {"ssh:2"}, {"kube:1"}, {"kube:1:load"}},
		true:  {{experiment.Local, experiment.Local}, {"ssh:a", "ssh:b"}, {"kube:2"}, {"kube:3:load"}},
	} {
		for _, hosts := range cases {
			if got := experiment.NeedsCoordinator(hosts); got != want {
				t.Errorf("%q: got %t", hosts, got)
			}
		}
	}
}
