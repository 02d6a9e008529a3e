package engine_test

import (
	"bytes"
	"context"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/memory"
)

// laggingStore is the memory store, but serves gets from a copy of a known age.
type laggingStore struct {
	driver.Driver
	driver.Store
	age time.Duration

	mu      sync.Mutex
	pending []pendingSet
}

type pendingSet struct {
	key, value []byte
	due        time.Time
}

func (s *laggingStore) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := s.Driver.Guarantees(ctx, setup)
	g.Reads = setup.Reads
	return g, err
}

func (s *laggingStore) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	s.Store, err = s.Driver.Open(ctx, setup)
	return s, err
}

func (s *laggingStore) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, number)
	return laggingSession{opened, s}, err
}

type laggingSession struct {
	driver.Session
	store *laggingStore
}

func (s laggingSession) Set(_ context.Context, key, value []byte) error {
	store := s.store
	store.mu.Lock()
	defer store.mu.Unlock()
	store.pending = append(store.pending, pendingSet{bytes.Clone(key), bytes.Clone(value), time.Now().Add(store.age)})
	return nil
}

func (s laggingSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	store := s.store
	store.mu.Lock()
	defer store.mu.Unlock()
	for ; len(store.pending) > 0 && time.Until(store.pending[0].due) <= 0; store.pending = store.pending[1:] {
		if err := s.Session.Set(ctx, store.pending[0].key, store.pending[0].value); err != nil {
			return nil, err
		}
	}
	return s.Session.Get(ctx, key)
}

type freshnessSink struct {
	sink
	reports []protocol.FreshnessReport
}

func (s *freshnessSink) Freshness(_ int, r protocol.FreshnessReport) error {
	s.reports = append(s.reports, r)
	return nil
}

// freshnessOf runs a load with one measured phase, and reports whether stale reads failed verification.
func freshnessOf(t *testing.T, d driver.Driver, l *load.Load, reads driver.Consistency) (_ protocol.FreshnessReport, violated bool) {
	t.Helper()
	var s freshnessSink
	err := drivertest.Serve(t, d).Run(t.Context(), protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Reads: reads, Timeout: time.Minute}, Load: l, Threads: 4, Seed: 1, Verify: load.VerifyReadBack,
		KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
	}, &s)
	if err != nil || len(s.reports) != 1 {
		t.Fatalf("error %v, reports %+v", err, s.reports)
	}
	return s.reports[0], s.verdicts[1]["fresh-reads"].Result == record.Violated
}

func TestCopyOfKnownAgeGivesThatAge(t *testing.T) {
	testenv.Slow(t)
	const age = 100 * time.Millisecond
	l := mixed(2, 500, map[sample.Op]float64{sample.OpGet: 3, sample.OpSet: 1})
	l.Phases[1].Think = time.Millisecond
	for _, reads := range []driver.Consistency{driver.Sequential, driver.Linearizable} {
		got, violated := freshnessOf(t, &laggingStore{Driver: memory.Driver(), age: age}, l, reads)
		t.Logf("%s: %+v", reads, got)
		if got.Max > age || got.P99 < age*9/10 || got.Backward > 0 || got.Unmeasured != "" || violated != (reads == driver.Linearizable) {
			t.Errorf("%s: violated is %t, want an age of just under %v", reads, violated, age)
		}
	}
}

func TestFreshness(t *testing.T) {
	unstamped := mixed(5, 100, plain)
	unstamped.Values.Size = 7
	for name, c := range map[string]struct {
		store             *versioned
		load              *load.Load
		stale, unmeasured bool
	}{
		"all operations":         {store: &versioned{}, load: mixed(5, 2000, all)},
		"sets without an answer": {store: &versioned{unanswered: 5}, load: mixed(5, 2000, plain)},
		"no set has an answer":   {store: &versioned{unanswered: 1}, load: mixed(5, 100, plain), unmeasured: true},
		"short values":           {store: &versioned{}, load: unstamped, unmeasured: true},
		"initial values":         {store: &versioned{stale: 100}, load: mixed(5, 2000, plain), stale: true},
		"transactions":           {store: &versioned{stale: 100}, load: mixed(5, 2000, map[sample.Op]float64{sample.OpGet: 1, sample.OpTransaction: 1}), stale: true},
	} {
		c.store.Driver = memory.Driver()
		got, violated := freshnessOf(t, c.store, c.load, driver.Linearizable)
		if got.Stale > 0 != c.stale || got.Backward > 0 != c.stale || violated != c.stale || got.Unmeasured != "" != c.unmeasured || got.StaleFraction > 0.011 {
			t.Errorf("%s: got %+v, violated is %t", name, got, violated)
		}
	}
}
