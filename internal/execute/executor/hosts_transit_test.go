package executor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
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
			store := &distantStore{start: s, over: make(chan struct{}), delay: delay}
			writer := new(faultKeeper)
			kill := load.PlannedFault{Do: load.Kill, To: load.ToLeader, At: s, For: 2 * s}
			l := &load.Load{Phases: []load.Phase{{Name: "p", For: 2 * s, UntilRecovered: time.Minute, Faults: []load.PlannedFault{kill}}}}
			f := &faults{
				run:     experiment.PlannedRun{Load: l},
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
