package engine_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// forgetful is the memory store with a watch that drops some events.
type forgetful struct {
	driver.Driver
	keeps     func(set int) bool // reports whether to drop the event of a set, numbered from 1
	ends      int                // the watch ends after this set; 0 means never
	again     int                // the watch can be re-established just before this set
	coalesces bool
	late      bool // the first set times out but takes effect, and the last event is delayed
}

func (f forgetful) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := f.Driver.Guarantees(ctx, setup)
	g.WatchCoalesces = f.coalesces
	return g, err
}

func (f forgetful) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := f.Driver.Open(ctx, setup)
	return &forgetfulStore{Store: opened, forgetful: f, watches: make(chan chan driver.WatchEvent, 1), ready: make(chan struct{})}, err
}

type forgetfulStore struct {
	driver.Store
	forgetful
	sets    int // sets so far; only one thread writes
	now     chan driver.WatchEvent
	watches chan chan driver.WatchEvent
	ready   chan struct{} // closed when a watch can be re-established
	begun   bool
}

func (s *forgetfulStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, thread)
	return forgetfulSession{opened, s}, err
}

type forgetfulSession struct {
	driver.Session
	store *forgetfulStore
}

func (s forgetfulSession) Watch(context.Context, []byte) (<-chan driver.WatchEvent, error) {
	if s.store.begun {
		select {
		case <-s.store.ready:
		default:
			return nil, driver.ErrUnavailable
		}
	}
	s.store.begun = true
	events := make(chan driver.WatchEvent, 100)
	s.store.watches <- events
	return events, nil
}

func (s forgetfulSession) Set(ctx context.Context, key, value []byte) error {
	store := s.store
	store.sets++
	if store.sets == store.again {
		close(store.ready)
	}
	if store.sets == 1 || store.sets == store.again {
		store.now = <-store.watches
	}
	err := s.Session.Set(ctx, key, value)
	event := driver.WatchEvent{Type: driver.Changed, Key: string(key), Value: bytes.Clone(value)}
	switch {
	case store.now == nil || store.keeps(store.sets):
	case store.late && store.sets == 50:
		time.AfterFunc(100*time.Millisecond, func() { store.now <- event })
	default:
		store.now <- event
	}
	if store.late && store.sets == 1 {
		return driver.ErrTimeout
	}
	if store.sets == store.ends {
		close(store.now)
		store.now = nil
	}
	return err
}

func TestWatchEventsMissedDuringFaults(t *testing.T) {
	none := func(int) bool { return false }
	for _, c := range []struct {
		name    string
		store   forgetful
		missed  int64 // out of 50 changes
		verdict record.Result
		detail  string
	}{
		{"none", forgetful{keeps: none}, 0, record.Held, "1 watchers received 50 events in total and missed 0; 50 were expected per watcher"},
		{"a change of which nobody knew whether it was one", forgetful{keeps: none, late: true}, 0, record.Held,
			"1 watchers received 50 events in total and missed 0; 49 were expected per watcher"},
		{"the store forgets some, and the last", forgetful{keeps: func(set int) bool { return set > 20 && set <= 25 || set == 50 }}, 6, record.Violated,
			"watcher 0 received 44 events and is known to have missed 0, but 50 changes were acknowledged"},
		{"the watch ends and restarts", forgetful{keeps: none, ends: 20, again: 26}, 5, record.Held,
			"1 watchers received 45 events in total and missed 0; 50 were expected per watcher"},
		{"the store guarantees only a key's last change", forgetful{keeps: func(set int) bool { return set != 50 }, coalesces: true}, 0, record.Held,
			"1 watchers received 1 events in total and missed 0; 50 were expected per watcher"},
		{"which it forgets", forgetful{keeps: func(set int) bool { return set == 50 }, coalesces: true}, 1, record.Violated,
			"watcher 0 did not receive the last change of /bench/k/00000000"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.store.Driver = memory.Driver()
			l := reads(1)
			if !c.store.late {
				l.Keys.Count = 1
			}
			l.Phases[1] = load.Phase{Name: "set", Mix: []load.Share{{Op: sample.OpSet, Weight: 1}}, Ops: 50, Watchers: 1, Faulty: true}
			s := new(sink)
			err := drivertest.Serve(t, c.store).Run(t.Context(), protocol.RunRequest{
				Setup: driver.Setup{Nodes: 1, Timeout: time.Second}, Load: l, Threads: 1, Seed: 1,
				KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
			}, s)
			if err != nil {
				t.Fatal(err)
			}
			missed := int64(0)
			for _, f := range s.failures {
				if f.Op == "watch" && f.Status == "timeout" {
					missed += f.Count
				}
			}
			if missed != c.missed {
				t.Errorf("%d changes were missed, not %d: %+v", missed, c.missed, s.failures)
			}
			verdict := s.verdicts[1]["watch"]
			if diff := cmp.Diff([]string{string(c.verdict), c.detail}, []string{string(verdict.Result), verdict.Detail}); diff != "" {
				t.Error(diff)
			}
		})
	}
}
