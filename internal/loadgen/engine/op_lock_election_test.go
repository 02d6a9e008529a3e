package engine_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

var errStuck = errors.New("the queue is stuck")

// stuck is the memory store, except that it refuses two of every three deletes.
type stuck struct{ driver.Driver }

func (s stuck) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := s.Driver.Open(ctx, setup)
	return stuckStore{opened}, err
}

type stuckStore struct{ driver.Store }

func (s stuckStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, thread)
	return &stuckSession{Session: opened}, err
}

type stuckSession struct {
	driver.Session
	deletes int
}

func (*stuckSession) CreateEphemeralSequential(context.Context, []byte, []byte) (string, error) {
	return "n-1", nil
}

func (s *stuckSession) Delete(context.Context, []byte) error {
	s.deletes++
	if s.deletes%3 == 0 {
		return nil
	}
	return errStuck
}

func (*stuckSession) List(context.Context, []byte) ([]string, error) { return []string{"n-1"}, nil }
func (*stuckSession) AwaitAbsent(context.Context, []byte) error      { return nil }
func (*stuckSession) AwaitPresent(context.Context, []byte) error     { return nil }

func TestFailedCleanupIsNoOperation(t *testing.T) {
	for op, want := range map[sample.Op][]string{sample.OpLock: {"unlock"}, sample.OpElection: nil} {
		l := reads(4)
		l.Keys.Space = load.SpaceShared
		l.Keys.Choose = load.ChooseUniform
		l.Keys.Count = 1
		l.Phases = []load.Phase{{Name: "contend", Ops: 4, Mix: []load.Share{{Op: op, Weight: 1}}}}
		s := new(sink)
		err := drivertest.Serve(t, stuck{memory.Driver()}).Run(t.Context(), protocol.RunRequest{
			Setup: driver.Setup{Nodes: 1, Timeout: time.Minute}, Load: l, Threads: 1, Seed: 1,
			KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
		}, s)
		if err != nil {
			t.Fatal(err)
		}
		var failed []string
		for _, f := range s.failures {
			failed = append(failed, f.Op)
			if f.Count != 4 {
				t.Errorf("%s: %s failed %d times, want 4", op, f.Op, f.Count)
			}
		}
		slices.Sort(failed)
		if !slices.Equal(failed, want) {
			t.Errorf("%s: %q failed, want %q", op, failed, want)
		}
		namesCause := func(text string) bool {
			return strings.Contains(text, "queue of a lock") && strings.Contains(text, "stuck")
		}
		if !slices.ContainsFunc(s.finished.Warnings, namesCause) {
			t.Errorf("%s: no warning of the cleanup in %q", op, s.finished.Warnings)
		}
	}
}
