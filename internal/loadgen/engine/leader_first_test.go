package engine_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// threeNodes is the memory store, posing as three nodes. It counts the set operations that
// reach each node, by key length and value size. It can also drop all set operations that
// have a given value size.
type threeNodes struct {
	driver.Driver
	driver.Store
	drops int

	mu   sync.Mutex
	sets map[[3]int]int
}

func (n *threeNodes) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	setup.Nodes = 1
	return n.Driver.Guarantees(ctx, setup)
}

func (n *threeNodes) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	setup.Nodes = 1
	n.Store, err = n.Driver.Open(ctx, setup)
	return n, err
}

func (n *threeNodes) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := n.Store.Session(ctx, number)
	return nodeSession{opened, n, number % 3}, err
}

type nodeSession struct {
	driver.Session
	store *threeNodes
	node  int
}

func (s nodeSession) Set(ctx context.Context, key, value []byte) error {
	s.store.mu.Lock()
	s.store.sets[[3]int{s.node, len(key), len(value)}]++
	s.store.mu.Unlock()
	if len(value) == s.store.drops {
		return nil
	}
	return s.Session.Set(ctx, key, value)
}

func TestGroupsAreAimedAndVerified(t *testing.T) {
	shared := load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 7, Length: 120}
	does := func(op sample.Op, groups ...string) (each []load.Phase) {
		for _, name := range groups {
			each = append(each, load.Phase{Name: name, Mix: []load.Share{{Op: op, Weight: 1}}})
		}
		return each
	}
	l := &load.Load{
		Name: "groups", Version: 1, Leader: 2,
		Groups: []load.Group{
			{Name: "a", Threads: 2, Keys: shared, Owner: "a", Values: load.Values{Size: 10}, Target: load.AimLeader},
			{Name: "own", Threads: 1, Keys: load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential}, Owner: "own", Values: load.Values{Size: 30}},
			{Name: "b", Threads: 2, Keys: shared, Owner: "a", Values: load.Values{Size: 20}, Target: load.AimFollowers},
		},
		Phases: []load.Phase{
			load.Phase{Name: "fill", Fill: true}.WithGroups(does(sample.OpCreate, "a", "b")),
			load.Phase{Name: "both", Ops: 10}.WithGroups(slices.Concat(does(sample.OpSet, "a"), does(sample.OpCreate, "own", "b"))),
			load.Phase{Name: "last", Ops: 5}.WithGroups(does(sample.OpSet, "b")),
		},
	}
	for drops, want := range map[int]record.Result{0: record.Held, 20: record.Violated} {
		n, s := &threeNodes{Driver: memory.Driver(), drops: drops, sets: map[[3]int]int{}}, new(sink)
		err := drivertest.Serve(t, n).Run(t.Context(), protocol.RunRequest{
			Setup: driver.Setup{Nodes: 3, Timeout: time.Minute}, Load: l, Threads: 5, Seed: 1,
			KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute, Verify: load.VerifyReadBack,
		}, s)
		if err != nil || len(s.failures) > 0 {
			t.Fatal(err, s.failures)
		}
		if sets := map[[3]int]int{{1, 120, 10}: 20, {0, 120, 20}: 5, {2, 120, 20}: 5}; !maps.Equal(n.sets, sets) {
			t.Errorf("sets by node, key length and value size: %v, want %v", n.sets, sets)
		}
		if v := s.verdicts[2]["read-back"]; v.Result != want || v.Checked != 7+10+20 || want == record.Violated && !strings.Contains(v.Detail, "/bench/k-a/") {
			t.Errorf("dropping values of %d bytes: %+v, want %s for 37 keys", drops, v, want)
		}
	}
}

func TestClientsArePlacedByRole(t *testing.T) {
	// Each list counts the threads on the leader, and then on the nodes after it.
	for clients, want := range map[string][3]int{"": {2, 1, 1}, "spread": {2, 1, 1}, "leader": {4, 0, 0}, "followers": {0, 2, 2}} {
		for leader := range 4 { // 0 means unknown
			l := &load.Load{
				Name: "placed", Version: 1, Leader: leader, Values: load.Values{Size: 1},
				Keys: load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential},
				Phases: []load.Phase{
					{Name: "create", Ops: 1, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}},
					{Name: "set", Ops: 1, Mix: []load.Share{{Op: sample.OpSet, Weight: 1}}},
				},
			}
			nodes := &threeNodes{Driver: memory.Driver(), sets: map[[3]int]int{}}
			s := new(sink)
			err := drivertest.Serve(t, nodes).Run(t.Context(), protocol.RunRequest{
				Setup: driver.Setup{Nodes: 3, Clients: clients, ByRole: true, Timeout: time.Minute}, Load: l, Threads: 4,
				KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
			}, s)
			if leader == 0 && (clients == "leader" || clients == "followers") {
				if err == nil {
					t.Errorf("clients %q ran without a known leader", clients)
				}
				continue
			}
			var got [3]int
			for set, n := range nodes.sets {
				got[(set[0]+3-max(leader-1, 0))%3] += n
			}
			noted := strings.Contains(fmt.Sprint(s.finished), "by node number")
			if err != nil || got != want || noted != (leader == 0) {
				t.Errorf("clients %q, leader %d: got %v, want %v; note: %t, %v", clients, leader, got, want, noted, err)
			}
		}
	}
}

// leaderAt is a driver that finds its leader at a fixed index.
type leaderAt struct {
	*threeNodes
	index int
}

func (a leaderAt) Leader(context.Context, driver.Setup) (int, error) { return a.index, nil }

func TestALeaderThatIsNoEndpointFailsTheRun(t *testing.T) {
	l := &load.Load{
		Name: "placed", Version: 1,
		Keys:   load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential},
		Phases: []load.Phase{{Name: "create", Ops: 1, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}},
	}
	for index, valid := range map[int]bool{-1: false, 0: true, 2: true, 3: false} {
		a := leaderAt{&threeNodes{Driver: memory.Driver()}, index}
		err := drivertest.Serve(t, a).Run(t.Context(), protocol.RunRequest{
			Setup: driver.Setup{Nodes: 3, Clients: "leader", Timeout: time.Minute}, Load: l, Threads: 1,
			KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
		}, new(sink))
		if (err == nil) != valid {
			t.Errorf("index %d: got %v", index, err)
		}
	}
}
