package engine_test

import (
	"context"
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

// backlogged is a store whose watch delivers every event, but only eight a second.
type backlogged struct{ driver.Driver }

func (b backlogged) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := b.Driver.Open(ctx, setup)
	return backloggedStore{opened}, err
}

type backloggedStore struct{ driver.Store }

func (s backloggedStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, thread)
	return backloggedSession{opened}, err
}

type backloggedSession struct{ driver.Session }

func (s backloggedSession) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	events, err := s.Session.(driver.Watcher).Watch(ctx, prefix)
	slow := make(chan driver.WatchEvent, cap(events))
	go func() {
		for ctx.Err() == nil {
			select {
			case e := <-events:
				time.Sleep(time.Second / 8)
				slow <- e
			case <-ctx.Done():
			}
		}
	}()
	return slow, err
}

// The backlog outlasts the five seconds that a silent watch is given.
func TestWatchBacklogIsNoViolation(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	l := reads(1)
	l.Phases[1] = load.Phase{Name: "set", Mix: []load.Share{{Op: sample.OpSet, Weight: 1}}, Ops: 50, Watchers: 1}
	s := new(sink)
	err := drivertest.Serve(t, backlogged{forgetful{Driver: memory.Driver(), keeps: func(int) bool { return false }}}).Run(t.Context(), protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: time.Minute}, Load: l, Threads: 1, Seed: 1,
		KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
	}, s)
	if err != nil {
		t.Fatal(err)
	}
	if verdict := s.verdicts[1]["watch"]; verdict.Result != record.Held || verdict.Checked != 50 {
		t.Errorf("%+v", verdict)
	}
}
