package engine_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// distant is the memory store posing as a driver in another process. It executes part of
// each batch, and records the operations by thread.
type distant struct {
	driver.Driver
	ahead  int         // maximum batch size
	after  int         // the store fails after this many operations of a thread; 0 means never
	verify load.Verify // empty: linearizable

	mu       sync.Mutex
	executed map[int][]string
}

func (d *distant) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := d.Driver.Open(ctx, setup)
	return &distantStore{Store: store, driver: d}, err
}

type distantStore struct {
	driver.Store
	driver *distant
	tell   func(error)
}

func (s *distantStore) Hop() time.Duration       { return time.Minute }
func (s *distantStore) Hops() int64              { return time.Now().UnixNano() }
func (s *distantStore) OnFault(tell func(error)) { s.tell = tell }

func (s *distantStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, thread)
	return &distantSession{Session: session, store: s, thread: thread}, err
}

type distantSession struct {
	driver.Session
	store  *distantStore
	thread int
	sent   []func(ctx context.Context) engine.Executed
	rounds int
}

func (s *distantSession) Ahead() int { return s.store.driver.ahead }

func (s *distantSession) Add(op sample.Op, due time.Time, key, value []byte) bool {
	key, value = slices.Clone(key), slices.Clone(value)
	s.sent = append(s.sent, func(ctx context.Context) (e engine.Executed) {
		time.Sleep(time.Until(due))
		e.Start = time.Now()
		switch op {
		case sample.OpCreate:
			e.Err = s.Create(ctx, key, value)
		case sample.OpSet:
			e.Err = s.Set(ctx, key, value)
		case sample.OpGet:
			e.Data, e.Err = s.Get(ctx, key)
			e.Data = slices.Clone(e.Data)
		case sample.OpDelete:
			e.Err = s.Delete(ctx, key)
		}
		e.Latency = time.Since(e.Start)
		d := s.store.driver
		d.mu.Lock()
		defer d.mu.Unlock()
		d.executed[s.thread] = append(d.executed[s.thread], fmt.Sprintf("%s %s %x", op, key, value))
		return e
	})
	return len(s.sent) < s.store.driver.ahead
}

func (s *distantSession) Execute(ctx context.Context, _ time.Time) (done []engine.Executed, err error) {
	defer func() { s.sent = nil }()
	for i, execute := range s.sent {
		if s.rounds++; i > 0 && s.rounds%7 == 0 {
			break // the remaining operations missed the deadline
		}
		if s.store.driver.after != 0 && s.rounds > s.store.driver.after {
			fault := &engine.Fault{Text: "its process is out of luck"}
			s.store.tell(fault)
			return nil, fault
		}
		done = append(done, execute(ctx))
	}
	return done, nil
}

// sent runs a workload with two threads on a distant store.
func sent(t *testing.T, d *distant, l *load.Load) (*sink, error) {
	t.Helper()
	d.executed = map[int][]string{}
	if d.Driver == nil {
		d.Driver = memory.Driver()
	}
	s := &sink{}
	err := drivertest.Serve(t, d).Run(t.Context(), protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1}, Load: l, Threads: 2, Seed: 1, KeyPrefix: "/t", SpillDir: t.TempDir(), StartTimeout: time.Minute,
		Verify: cmp.Or(d.verify, load.VerifyLinearizable),
	}, s)
	return s, err
}

func phases(ops int64, of ...sample.Op) *load.Load {
	l := &load.Load{Name: "test", Version: 1, Keys: load.Keys{Space: load.SpaceThread, Choose: load.ChooseUniform}, Values: load.Values{Size: 20}}
	for _, op := range of {
		l.Phases = append(l.Phases, load.Phase{Name: op.String(), Mix: []load.Share{{Op: op, Weight: 1}}, Ops: ops})
	}
	return l
}

// Pipelining executes the same operations as running them one by one.
func TestPipelinedOperations(t *testing.T) {
	l := phases(500, sample.OpCreate, sample.OpSet, sample.OpGet, sample.OpDelete)
	l.Phases = append(l.Phases[:3], load.Phase{Name: "mix", Ops: 500, Mix: []load.Share{
		{Op: sample.OpCreate, Weight: 0.3}, {Op: sample.OpGet, Weight: 0.3}, {Op: sample.OpDelete, Weight: 0.4},
	}}, l.Phases[3])
	for _, ahead := range []int{10, 256} {
		d := &distant{ahead: ahead}
		s, err := sent(t, d, l)
		if err != nil {
			t.Fatal(err)
		}
		var readBack int64 // the reads of the read-back are pipelined too
		for _, verdicts := range s.verdicts {
			readBack += verdicts["read-back"].Checked
		}
		if n := int64(len(d.executed[0]) + len(d.executed[1])); s.samples+readBack != n {
			t.Errorf("%d samples and %d keys read back, of %d operations", s.samples, readBack, n)
		}
		for phase := range l.Phases {
			for _, property := range []string{"read-back", "linearizable"} {
				if v := s.verdicts[phase][property]; v.Result != record.Held {
					t.Errorf("%d pipelined, phase %d, %s: %+v", ahead, phase, property, v)
				}
			}
		}
		if !slices.ContainsFunc(s.finished.Warnings, func(w string) bool {
			return strings.HasPrefix(w, "throughput is understated: between operations, threads wait for IPC with the driver's process for more than 5.0 % of the median latency of create, set, get, delete")
		}) || s.finished.Client.Hop != time.Minute {
			t.Errorf("%+v", s.finished)
		}
		d = &distant{ahead: ahead, verify: load.VerifyNone}
		if _, err := sent(t, d, l); err != nil {
			t.Fatal(err)
		}
		// The last phase ends when either thread runs out of keys, so its length varies.
		for thread, executed := range d.executed {
			if want := generated(l, thread, 4); !slices.Equal(executed[:len(want)], want) {
				t.Errorf("thread %d deviates from its seeded sequence with %d pipelined operations", thread, ahead)
			}
		}
	}
}

// generated returns the operations that a thread should execute in the first phases of a
// workload.
func generated(l *load.Load, thread, phases int) (all []string) {
	g := load.NewGenerator(l, 1, thread, 2, "/t")
	for phase := range phases {
		g.StartPhase(phase)
		for range l.Phases[phase].Ops {
			op, _ := g.Next()
			all = append(all, fmt.Sprintf("%s %s %x", op, g.Key(), g.Value()))
		}
	}
	return all
}

// Every pipelined arrival is either started or counted as unstarted.
func TestPipelinedArrivals(t *testing.T) {
	l := gets(load.Phase{For: 300 * time.Millisecond, Rate: 2000})
	d := &distant{ahead: 64}
	s, err := sent(t, d, l)
	if err != nil {
		t.Fatal(err)
	}
	if s.samples+s.unstarted != 1000+600 {
		t.Errorf("%d samples, 1000 of them of the phase before, and %d that were not started, of 600", s.samples, s.unstarted)
	}
}

func TestDriverProcessFailureEndsRun(t *testing.T) {
	s, err := sent(t, &distant{ahead: 10, after: 100}, phases(1<<30, sample.OpCreate))
	if !errors.Is(err, client.ErrPlugin) || err.Error() != "plugin memory: run: its process is out of luck" {
		t.Errorf("error %v", err)
	}
	if s.samples == 0 {
		t.Error("what was measured is lost")
	}
}
