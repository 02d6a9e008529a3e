package engine_test

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// watchCounter is the memory store with watches of its sets, which it keeps. It can let one write time out.
type watchCounter struct {
	driver.Driver
	mu       sync.Mutex
	watches  []chan driver.WatchEvent
	timesOut atomic.Bool
}

func (c *watchCounter) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := c.Driver.Open(ctx, setup)
	return watchCounterStore{store, c}, err
}

type watchCounterStore struct {
	driver.Store
	counter *watchCounter
}

func (s watchCounterStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, thread)
	return watchCounterSession{session, s.counter}, err
}

type watchCounterSession struct {
	driver.Session
	counter *watchCounter
}

func (s watchCounterSession) Set(ctx context.Context, key, value []byte) error {
	if s.counter.timesOut.Swap(false) {
		return driver.ErrTimeout
	}
	s.counter.mu.Lock()
	defer s.counter.mu.Unlock()
	for _, events := range s.counter.watches {
		events <- driver.WatchEvent{Type: driver.Changed, Key: string(key), Value: slices.Clone(value)}
	}
	return s.Session.Set(ctx, key, value)
}

func (s watchCounterSession) Watch(context.Context, []byte) (<-chan driver.WatchEvent, error) {
	const allChanges = 100
	events := make(chan driver.WatchEvent, allChanges)
	s.counter.mu.Lock()
	defer s.counter.mu.Unlock()
	s.counter.watches = append(s.counter.watches, events)
	return events, nil
}

func TestWatchesLastFromAWarmUpIntoTheMeasurement(t *testing.T) {
	const threads, each = 2, 20
	for name, c := range map[string]struct {
		warmUp        bool
		timesOut      bool
		before, after int
		watches       int
	}{
		"the same watchers":           {warmUp: true, before: 3, after: 3, watches: 3},
		"more watchers":               {warmUp: true, before: 1, after: 3, watches: 3},
		"fewer watchers":              {warmUp: true, before: 3, after: 1, watches: 3},
		"a write that may come later": {warmUp: true, timesOut: true, before: 3, after: 3, watches: 6},
		"two measured phases":         {before: 3, after: 3, watches: 6},
	} {
		t.Run(name, func(t *testing.T) {
			l := reads(1)
			l.Keys.Count = 10
			sets := []load.Share{{Op: sample.OpSet, Weight: 1}}
			l.Phases = append(l.Phases[:1],
				load.Phase{Name: "first", Warmup: c.warmUp, Ops: each, Mix: sets, Watchers: c.before},
				load.Phase{Name: "second", Ops: each, Mix: sets, Watchers: c.after})
			counter := &watchCounter{Driver: memory.Driver()}
			counter.timesOut.Store(c.timesOut)
			var s sink
			err := drivertest.Serve(t, counter).Run(t.Context(), verifiedRun(t, l, threads), &s)
			if err != nil {
				t.Fatal(err)
			}
			if got := len(counter.watches); got != c.watches {
				t.Errorf("%d watches were established, want %d", got, c.watches)
			}
			if v := s.verdicts[2]["watch"]; v.Result != record.Held || v.Checked != int64(c.after*threads*each) {
				t.Errorf("the watchers of the second phase: %+v", v)
			}
		})
	}
}
