package engine_test

import (
	"context"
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

// silentNode is the memory store on three nodes, of which the first stops answering.
type silentNode struct {
	driver.Driver
	driver.Store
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
	if s.node > 0 || time.Now().Before(s.store.from) {
		return nil, nil
	}
	time.Sleep(s.store.timeout)
	s.node++
	return nil, driver.ErrTimeout
}

func TestIdleThreadsDoNotProlongAFailover(t *testing.T) {
	const failed, outage, timeout = 2 * time.Second, 2 * time.Second, 5 * time.Second
	for _, threads := range []int{3, 36} {
		l := &load.Load{
			Name: "idle", Version: 1,
			Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseSequential, Count: 1},
			Values: load.Values{Size: 10},
			Phases: []load.Phase{{
				Name: "p", Mix: []load.Share{{Op: sample.OpGet, Weight: 1}}, Rate: 1,
				For: time.Minute, UntilRecovered: 2 * time.Minute, Faulty: true, Failover: true,
			}},
		}
		outbox := engine.NewOutbox(t.TempDir(), engine.OutboxMemory)
		synctest.Test(t, func(t *testing.T) {
			recovered := make(chan int, 1)
			time.AfterFunc(failed+outage, func() { recovered <- 0 })
			request := protocol.RunRequest{Setup: driver.Setup{Nodes: 3, Timeout: timeout}, Load: l, Threads: threads, KeyPrefix: "/test", StartTimeout: time.Minute, Verify: load.VerifyNone}
			store := &silentNode{Driver: memory.Driver(), from: time.Now().Add(failed), timeout: timeout}
			err := engine.Run(t.Context(), engine.Plan{RunRequest: request, Driver: store, Recovered: recovered}, outbox)
			if err != nil {
				t.Fatal(err)
			}
		})
		outbox.Close()
		clients := failover.NewClients(failed, time.Minute, outage, timeout)
		for event, _ := outbox.Take(); event != nil; event, _ = outbox.Take() {
			if event.GetChunk() == nil {
				continue
			}
			samples, err := sample.NewDecoder().Decode(nil, event.GetChunk().GetData())
			if err != nil {
				t.Fatal(err)
			}
			clients.Add(samples)
		}
		if clients.Disrupted < timeout || clients.Disrupted > outage+timeout+load.FailoverStall {
			t.Errorf("with %d threads, the clients are back after %v", threads, clients.Disrupted)
		}
	}
}
