package engine_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

// silentNode is the memory store on three nodes, of which the first `silent` stop answering.
type silentNode struct {
	driver.Driver
	driver.Store
	silent  int
	from    time.Time
	timeout time.Duration
}

func (s *silentNode) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	setup.Nodes = 1
	s.Store, err = s.Driver.Open(ctx, setup)
	return s, err
}

func (s *silentNode) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	setup.Nodes = 1
	return s.Driver.Guarantees(ctx, setup)
}

func (s *silentNode) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, number)
	return &movingSession{Session: opened, store: s, node: number % 3}, err
}

type movingSession struct {
	driver.Session
	store *silentNode
	node  int
}

func (s *movingSession) Get(context.Context, []byte) ([]byte, error) {
	if s.node >= s.store.silent || time.Now().Before(s.store.from) {
		return nil, nil
	}
	time.Sleep(s.store.timeout)
	s.node++
	return nil, driver.ErrTimeout
}

const silenceAt, silenceOutage, silenceTimeout = 2 * time.Second, 2 * time.Second, 5 * time.Second

func idleLoad(rate float64) *load.Load {
	return &load.Load{
		Name: "idle", Version: 1,
		Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseSequential, Count: 1},
		Values: load.Values{Size: 10},
		Phases: []load.Phase{{
			Name: "p", Mix: []load.Share{{Op: sample.OpGet, Weight: 1}}, Rate: rate,
			For: time.Minute, UntilRecovered: 2 * time.Minute, Faulty: true, Failover: true,
		}},
	}
}

// runFailover executes a load in virtual time, during which some nodes go silent, and returns its samples.
func runFailover(t *testing.T, l *load.Load, threads, silent int, seed uint64) (samples []sample.Sample) {
	t.Helper()
	outbox := engine.NewOutbox(t.TempDir(), engine.OutboxMemory)
	synctest.Test(t, func(t *testing.T) {
		recovered := make(chan int, 1)
		time.AfterFunc(silenceAt+silenceOutage, func() { recovered <- 0 })
		request := protocol.RunRequest{
			Setup: driver.Setup{Nodes: 3, Timeout: silenceTimeout}, Load: l, Threads: threads, Seed: seed,
			KeyPrefix: "/test", StartTimeout: time.Minute, Verify: load.VerifyNone,
		}
		store := &silentNode{Driver: memory.Driver(), silent: silent, from: time.Now().Add(silenceAt), timeout: silenceTimeout}
		err := engine.Run(t.Context(), engine.Plan{RunRequest: request, Driver: store, Recovered: recovered}, outbox)
		if err != nil {
			t.Fatal(err)
		}
	})
	outbox.Close()
	for event, _ := outbox.Take(); event != nil; event, _ = outbox.Take() {
		if event.GetChunk() == nil {
			continue
		}
		chunk, err := sample.NewDecoder().Decode(nil, event.GetChunk().GetData())
		if err != nil {
			t.Fatal(err)
		}
		samples = append(samples, chunk...)
	}
	return samples
}

func TestIdleThreadsDoNotProlongAFailover(t *testing.T) {
	for _, threads := range []int{3, 36} {
		clients := failover.NewClients(silenceAt, time.Minute, silenceOutage, silenceTimeout)
		clients.Add(runFailover(t, idleLoad(1), threads, 1, 0))
		if clients.Disrupted < silenceTimeout || clients.Disrupted > silenceOutage+silenceTimeout+load.FailoverStall {
			t.Errorf("with %d threads, the clients are back after %v", threads, clients.Disrupted)
		}
	}
}

// Two nodes are silent here, so a session may need two timeouts for its check. A third of the threads stay healthy.
func TestIdleThreadOfAPoolTakesTheRequest(t *testing.T) {
	for _, rate := range []float64{0.2, 1, 5} {
		for seed := range uint64(3) {
			l := idleLoad(rate)
			l.Pool = 90
			l.Phases[0].Arrivals = load.ProcessPoisson
			l.Phases[0].For = 20 * time.Second
			samples := runFailover(t, l, l.Pool, 2, seed)
			if len(samples) == 0 {
				t.Fatalf("rate %v, seed %d: no request was sent", rate, seed)
			}
			for _, s := range samples {
				due, held := time.Duration(s.Intended), time.Duration(s.Start-s.Intended)
				if held > time.Millisecond || due > silenceAt+silenceOutage && s.Latency > 0 {
					t.Errorf("rate %v, seed %d: the request due at %v was held for %v and took %v", rate, seed, due, held, time.Duration(s.Latency))
				}
			}
			l.Phases[0].Failover = false // the threads then claim the same arrivals in advance
			if got, want := intendedStarts(samples), intendedStarts(runFailover(t, l, l.Pool, 0, seed)); !slices.Equal(got, want) {
				t.Errorf("rate %v, seed %d: requests were due at %v, want %v", rate, seed, got, want)
			}
		}
	}
}

func intendedStarts(samples []sample.Sample) (starts []int64) {
	for _, s := range samples {
		starts = append(starts, s.Intended)
	}
	slices.Sort(starts)
	return starts
}
