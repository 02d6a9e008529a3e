package engine_test

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
	"github.com/benchctl/benchctl/workloads"
)

const sleeperLatency = 80 * time.Millisecond

// sleeper is the memory store with watches and ephemeral keys. Its capacity is unlimited, and each
// operation takes sleeperLatency.
type sleeper struct {
	driver.Driver
	driver.Store

	mu       sync.Mutex
	sessions int // that are open
	peak     int
	watches  map[chan driver.WatchEvent][]byte
}

func (s *sleeper) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	s.Store, err = s.Driver.Open(ctx, setup)
	return s, err
}

func (s *sleeper) Session(ctx context.Context, number int) (driver.Session, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sessions++
	s.peak = max(s.peak, s.sessions)
	opened, err := s.Store.Session(ctx, number)
	return sleeperSession{Session: opened, store: s}, err
}

type sleeperSession struct {
	driver.Session
	store  *sleeper
	handle bool
}

func (s sleeperSession) Share() (driver.Session, error) {
	shared, err := s.Session.(driver.Sharer).Share()
	return sleeperSession{shared, s.store, true}, err
}

func (s sleeperSession) Close() error {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	if !s.handle {
		s.store.sessions--
	}
	return nil
}

func (s sleeperSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	time.Sleep(sleeperLatency)
	return s.Session.Get(ctx, key)
}

func (s sleeperSession) Create(ctx context.Context, key, value []byte) error {
	time.Sleep(sleeperLatency)
	return s.Session.Create(ctx, key, value)
}

func (s sleeperSession) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return s.Create(ctx, key, value)
}

func (s sleeperSession) Delete(ctx context.Context, key []byte) error {
	time.Sleep(sleeperLatency)
	return s.Session.Delete(ctx, key)
}

func (s sleeperSession) Set(ctx context.Context, key, value []byte) error {
	time.Sleep(sleeperLatency)
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	for events, prefix := range s.store.watches {
		if bytes.HasPrefix(key, prefix) {
			events <- driver.WatchEvent{Type: driver.Changed, Key: string(key), Value: bytes.Clone(value)}
		}
	}
	return s.Session.Set(ctx, key, value)
}

func (s sleeperSession) Watch(_ context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	events := make(chan driver.WatchEvent, 100) // more than a test's changes
	s.store.watches[events] = prefix
	return events, nil
}

// sleeperRun holds the results of a load's last phase.
type sleeperRun struct {
	latencies []time.Duration // from the intended start, sorted
	events    int
	unstarted int
	lasted    time.Duration
	sessions  int // the most that were open
	verified  []string
}

func (r sleeperRun) p99() time.Duration { return r.latencies[len(r.latencies)*99/100] }

// runOnSleeper executes a load in virtual time, for at most `within`.
func runOnSleeper(t *testing.T, l *load.Load, within time.Duration) sleeperRun {
	t.Helper()
	store := &sleeper{Driver: memory.Driver(), watches: map[chan driver.WatchEvent][]byte{}}
	outbox := engine.NewOutbox(t.TempDir(), engine.OutboxMemory)
	request := protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: 5 * time.Second}, Load: l, Threads: l.GroupThreads(), Seed: 1,
		KeyPrefix: "/test", StartTimeout: time.Minute, Verify: load.VerifyReadBack,
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		if err := engine.Run(ctx, engine.Plan{RunRequest: request, Driver: store}, outbox); err != nil {
			t.Fatal(err)
		}
	})
	if store.sessions != 0 {
		t.Errorf("%d sessions are left open", store.sessions)
	}
	outbox.Close()
	r := readLastPhase(t, outbox)
	r.sessions = store.peak
	return r
}

func readLastPhase(t *testing.T, outbox *engine.Outbox) (r sleeperRun) {
	t.Helper()
	decoder := sample.NewDecoder()
	var began int64
	for event, _ := outbox.Take(); event != nil; event, _ = outbox.Take() {
		if started := event.GetPhaseStarted(); started != nil {
			r = sleeperRun{}
			began = started.GetAtNs()
		}
		if ended := event.GetPhaseEnded(); ended != nil {
			r.lasted = time.Duration(ended.GetAtNs() - began)
			r.unstarted = int(ended.GetUnstarted())
		}
		if v := event.GetVerdict(); v.GetResult() == string(record.Held) {
			r.verified = append(r.verified, v.GetProperty())
		}
		if event.GetFailure() != nil || len(event.GetFinished().GetWarnings()) > 0 {
			t.Error(event)
		}
		if event.GetChunk() == nil {
			continue
		}
		samples, err := decoder.Decode(nil, event.GetChunk().GetData())
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range samples {
			if s.Op == sample.OpWatch {
				r.events++
			} else {
				r.latencies = append(r.latencies, time.Duration(s.End()-s.Intended))
			}
		}
	}
	slices.Sort(r.latencies)
	return r
}

func cacheDirectory(t *testing.T, version string, given map[string]string) *load.Load {
	t.Helper()
	d, err := workloads.Find("cache-directory@" + version)
	if err != nil {
		t.Fatal(err)
	}
	params := map[string]string{"duration": "5s", "warmup": "1s", "keys": "100"}
	maps.Copy(params, given)
	l, _, err := d.Bind(params)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestPoolShowsTheLatencyOfTheStore(t *testing.T) {
	own := runOnSleeper(t, cacheDirectory(t, "1", nil), time.Hour)
	pooled := runOnSleeper(t, cacheDirectory(t, "2", nil), time.Hour)
	t.Logf("p99 %v with a pool, and %v without", pooled.p99(), own.p99())
	if pooled.p99() > sleeperLatency+time.Millisecond || pooled.unstarted > 0 || own.p99() < 3*sleeperLatency {
		t.Errorf("only threads with their own arrivals should queue; the pool left %d unstarted", pooled.unstarted)
	}
	starved := runOnSleeper(t, cacheDirectory(t, "2", map[string]string{"max-threads": "40"}), time.Hour)
	if starved.p99() < time.Second || len(starved.latencies)+starved.unstarted != len(pooled.latencies) {
		t.Errorf("too few threads: p99 %v, %d executed and %d unstarted of %d", starved.p99(), len(starved.latencies), starved.unstarted, len(pooled.latencies))
	}
}

func TestPoolUsesOneSessionForEachClient(t *testing.T) {
	for _, serial := range []bool{false, true} {
		l := cacheDirectory(t, "2", map[string]string{"reads": "100"})
		l.SerialSessions = serial
		l.Phases = append(l.Phases, l.Phases[len(l.Phases)-1]) // the keys of the first are still there
		want := l.Clients
		if serial {
			want = l.GroupThreads()
		}
		r := runOnSleeper(t, l, time.Hour)
		if r.sessions != want+1 { // one more checks the ephemeral keys
			t.Errorf("serial %v: %d sessions, want %d", serial, r.sessions, want+1)
		}
		if r.events == 0 || r.events%l.Clients != 0 || !slices.Contains(r.verified, "watch") || !slices.Contains(r.verified, "read-back") {
			t.Errorf("serial %v: %d events, verified %v", serial, r.events, r.verified)
		}
	}
}

func TestPoolAtALowRateEndsOnTime(t *testing.T) {
	l := cacheDirectory(t, "2", map[string]string{"reads": "0", "writes": "0.1", "membership": "off", "duration": "1m"})
	if r := runOnSleeper(t, l, time.Hour); r.lasted.Round(time.Second) != time.Minute {
		t.Errorf("the phase lasted %v", r.lasted)
	}
	if r := runOnSleeper(t, l, 10*time.Second); r.lasted > 10*time.Second {
		t.Errorf("the interrupted phase lasted %v", r.lasted)
	}
}
