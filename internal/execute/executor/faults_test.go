package executor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// timed is a load that only waits for the duration of each phase.
func timed(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	zero := time.Now()
	if err := sink.Started(zero, "1.2"); err != nil {
		return err
	}
	for i, stage := range r.Load.Stages() {
		err := sink.PhaseStarted(i, time.Since(zero))
		select {
		case <-time.After(stage.For):
		case <-ctx.Done():
		}
		err = errors.Join(err, sink.Chunk(sample.Header{Phase: i, Count: 10}, nil), sink.PhaseEnded(i, time.Since(zero), 10, 0))
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
	}
	return sink.Finished(protocol.Finished{})
}

// told formats each fault's start, end, action and target nodes.
func told(faults []record.Fault) string {
	var lines []string
	order := func(a, b record.Fault) int { // simultaneous faults have no defined order
		return cmp.Or(cmp.Compare(a.Injected, b.Injected), slices.Compare(a.Nodes, b.Nodes))
	}
	for _, f := range slices.SortedFunc(slices.Values(faults), order) {
		over := "never"
		if f.Undone > 0 {
			over = f.Undone.String()
		}
		lines = append(lines, fmt.Sprintf("%v to %s %s %s", f.Injected, over, f.Action, strings.Join(f.Nodes, " ")))
	}
	return strings.Join(lines, "; ")
}

func TestFaults(t *testing.T) {
	const lost = "some nodes did not come back after kill node 2 at 1s; later results are from the remaining nodes"
	cases := map[string]struct {
		faults   string
		world    func(w *world)
		happens  func(c *fakeCluster) // called once the cluster is deployed
		want     string
		warnings string // without the run's name
		lost     int
	}{
		"the leader is killed": {
			faults: "{do: kill, to: leader, at: 2s, for: 3s}",
			want:   "2s to 5.1s kill node-1",
		},
		"at once": {
			faults: "{do: stop, to: 2, at: 0s}",
			want:   "0s to 100ms stop node-2",
		},
		"a pause": {
			faults: "{do: pause, to: 3, at: 1s, for: 250ms}",
			want:   "1s to 1.25s pause node-3",
		},
		"each in turn": {
			faults: "{do: kill, to: each, every: 2s, for: 1s}",
			want:   "2s to 3.1s kill node-1; 4s to 5.1s kill node-2; 6s to 7.1s kill node-3; 8s to 9.1s kill node-1",
		},
		"two at a time": {
			faults: "{do: kill, to: 1, at: 2s, for: 5s}, {do: pause, to: 2, at: 3s, for: 1s}",
			want:   "2s to 7.1s kill node-1; 3s to 4s pause node-2",
		},
		"the same node twice": {
			faults:   "{do: kill, to: 1, at: 2s, for: 5s}, {do: pause, to: 1, at: 3s, for: 1s}",
			want:     "2s to 7.1s kill node-1",
			warnings: "pause node 1 at 3s for 1s was skipped: its target already had an active fault",
		},
		"a majority that is there no more": {
			faults:   "{do: kill, to: 1, at: 2s, for: 5s}, {do: kill, to: 2, at: 2s, for: 5s}, {do: kill, to: majority, at: 3s}",
			want:     "2s to 7.1s kill node-1; 2s to 7.1s kill node-2",
			warnings: "kill majority at 3s was skipped: its target already had an active fault",
		},
		"one that is not over when the next is to come": {
			faults:   "{do: stop, to: each, every: 2s, for: 1950ms}",
			want:     "2s to 4.05s stop node-1; 6s to 8.05s stop node-2",
			warnings: "stop each every 2s for 1.95s was skipped 2 times: its previous injection was still active",
		},
		"one that lasts longer than its phase": {
			faults:   "{do: kill, to: 2, at: 9s, for: 5s}",
			want:     "9s to 10.1s kill node-2",
			warnings: "kill node 2 at 9s for 5s was still active when the phase ended, and was undone early",
		},
		"one that fills its phase": {
			faults: "{do: pause, to: 2, at: 0s, for: 100%}",
			want:   "0s to 10s pause node-2",
		},
		"a pause that lasts longer than its phase": {
			faults:   "{do: pause, to: 2, at: 9s, for: 5s}",
			want:     "9s to 10s pause node-2",
			warnings: "pause node 2 at 9s for 5s was still active when the phase ended, and was undone early",
		},
		"a leader that is found late": {
			faults:  "{do: kill, to: leader, at: 1s}",
			happens: func(c *fakeCluster) { c.elect("", 0); c.elect("node-3", 3995*time.Millisecond) },
			want:    "4s to 4.1s kill node-3",
		},
		"a minority of followers": {
			faults:  "{do: kill, to: 1, at: 1s}, {do: kill, to: 2, at: 2s, for: 5s}, {do: kill, to: followers, at: 3s}",
			happens: func(c *fakeCluster) { c.elect("node-3", 0) },
			want:    "1s to 1.1s kill node-1; 2s to 7.1s kill node-2; 3s to 3.1s kill node-1",
		},
		"nobody leads": {
			faults:   "{do: kill, to: leader, at: 1s}",
			happens:  func(c *fakeCluster) { c.elect("", 0) },
			warnings: "kill leader at 1s was skipped: no leader was found: context canceled",
		},
		"a node that does not come back": {
			faults:   "{do: kill, to: 2, at: 1s}, {do: kill, to: 2, at: 5s}",
			world:    func(w *world) { w.fails("start node-2") },
			want:     "1s to never kill node-2",
			warnings: "kill node 2 at 5s was skipped: its target already had an active fault; " + lost + ": no start node-2; node-2 did not respond after the load; results may be from the remaining nodes only",
			lost:     1,
		},
		"a node that serves too late": {
			faults:   "{do: kill, to: 2, at: 1s}",
			happens:  func(c *fakeCluster) { c.takes = time.Hour },
			want:     "1s to never kill node-2",
			warnings: lost + ": node node-2 did not serve in time: timed out after 1m0s",
		},
		"a node that cannot be killed": {
			faults:   "{do: kill, to: 2, at: 1s}",
			world:    func(w *world) { w.fails("kill node-2") },
			warnings: "kill node 2 at 1s failed: no kill node-2",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				w.load = timed
				w.on["load a"] = func() error {
					if c.happens != nil {
						c.happens(w.clusters[0])
					}
					return nil
				}
				if c.world != nil {
					c.world(w)
				}
				outcome, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) {
					s.Workloads = []experiment.Workload{{Definition: plantest.WithFaults(t, c.faults)}}
				}))
				if err != nil || outcome.Complete != 1 {
					t.Errorf("%+v, %v", outcome, err)
				}
				run := w.runs[0]
				expect(t, "faults", told(run.faults), c.want)
				warnings := strings.Join(run.warnings, "; ")
				for _, of := range []string{"a, 3 nodes, 1 thread, phase bad: ", "a, 3 nodes, 1 thread: "} {
					warnings = strings.ReplaceAll(warnings, of, "")
				}
				expect(t, "warnings", warnings, c.warnings)
				if run.Run.LostNodes != c.lost {
					t.Errorf("%d lost nodes", run.Run.LostNodes)
				}
			})
		})
	}
}

// elect makes a node the leader after a delay.
func (c *fakeCluster) elect(name string, after time.Duration) {
	time.AfterFunc(after, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.leader = name
	})
}

// Within a repeat, every store gets the same fault targets. Another repeat gets different
// targets.
func TestSeedDeterminesFaultTargets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load = timed
		d := plantest.WithFaults(t, "{do: kill, to: any, every: 1s}, {do: pause, to: minority, every: 1500ms, for: 10ms}, {do: stop, to: follower, at: 5s}")
		plan := plantest.Plan(t, func(s *experiment.Spec) {
			s.Workloads, s.Stores, s.Setups[0].Nodes, s.Repeat = []experiment.Workload{{Definition: d}}, []string{"a", "b"}, []int{5}, 2
		})
		if _, err := w.Execute(t.Context(), plan); err != nil {
			t.Fatal(err)
		}
		bySeed := map[uint64][]string{}
		for _, run := range w.runs {
			bySeed[run.Seed] = append(bySeed[run.Seed], told(run.faults))
		}
		seeds := slices.Sorted(maps.Keys(bySeed))
		if len(seeds) != 2 || bySeed[seeds[0]][0] == bySeed[seeds[1]][0] {
			t.Errorf("%v", bySeed)
		}
		for _, of := range bySeed {
			expect(t, "the other store", of[1], of[0])
		}
	})
}

// TestRunContinuesWhileAllNodesAreTemporarilyDown kills a majority and then the rest.
func TestRunContinuesWhileAllNodesAreTemporarilyDown(t *testing.T) {
	for name, c := range map[string]struct {
		start error // result of restarting the last node
		want  record.State
	}{"they come": {nil, record.Complete}, "they do not": {errors.New("no"), record.Failed}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				w.load = timed
				for i := range 3 {
					w.on["start "+driver.NodeName(i)] = func() error { return c.start }
				}
				d := plantest.WithFaults(t, "{do: kill, to: 1, at: 1s, for: 5s}, {do: kill, to: 2, at: 1s, for: 5s}, {do: kill, to: 3, at: 2s, for: 4s}")
				if _, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) { s.Workloads = []experiment.Workload{{Definition: d}} })); err != nil {
					t.Fatal(err)
				}
				if run := w.runs[0]; run.state != c.want {
					t.Errorf("%s: %s", run.state, run.failure)
				}
				if ended := w.runs[0].phases[0].Ended; (ended == 10*time.Second) != (c.want == record.Complete) {
					t.Errorf("the phase ended after %v", ended)
				}
			})
		})
	}
}

// After an interrupt, a paused node stays paused until its cluster is closed.
func TestInterruptDoesNotUndoFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load = timed
		ctx, interrupt := context.WithCancel(t.Context())
		time.AfterFunc(3*time.Second, interrupt)
		d := plantest.WithFaults(t, "{do: pause, to: 1, at: 1s, for: 5s}, {do: kill, to: 2, at: 1s, for: 5s}, {do: kill, to: leader, at: 4s}")
		began := time.Now()
		if _, err := w.Execute(ctx, plantest.Plan(t, func(s *experiment.Spec) { s.Workloads = []experiment.Workload{{Definition: d}} })); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		run := w.runs[0]
		if len(run.faults) != 2 || run.faults[0].Undone != 0 || run.faults[1].Undone != 0 || len(run.warnings) > 0 || time.Since(began) != 3*time.Second {
			t.Errorf("after %v: %s; %v", time.Since(began), told(run.faults), run.warnings)
		}
		expect(t, "calls", w.asked("start", "resume", "close"), "close cluster 1, close plugin a")
	})
}

func TestInjectedFaultIsNotCountedAsLostNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load = timed
		d := plantest.WithFaults(t, "{do: kill, to: 2, at: 1s, for: 1s}")
		if _, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) { s.Workloads = []experiment.Workload{{Definition: d}} })); err != nil {
			t.Fatal(err)
		}
		run := w.runs[0]
		if run.Run.LostNodes != 0 || len(run.warnings) > 0 {
			t.Errorf("%d lost, %v", run.Run.LostNodes, run.warnings)
		}
		expect(t, "events", run.history(node.Serving, clientsPlaced), "1s node-killed node-2")
	})
}

// TestDiskFaults injects every disk fault, including one that makes a node exit.
func TestDiskFaults(t *testing.T) {
	d := plantest.WithFaults(t, "{do: power, to: all, at: 1s, for: 1s}, {do: slow-disk, by: 50ms, to: 1, at: 3s, for: 1s}, {do: full-disk, to: 2, at: 3s, for: 1s}")
	testenv.NeedFUSE(t) // otherwise the run is rejected
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load = timed
		w.on["fill disk of node-2"] = func() error {
			time.AfterFunc(time.Millisecond, func() { w.clusters[0].lose("node-2") })
			return nil
		}
		if _, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) { s.Workloads = []experiment.Workload{{Definition: d}} })); err != nil {
			t.Fatal(err)
		}
		run := w.runs[0]
		expect(t, "faults", told(run.faults), "1s to 2.1s power node-1 node-2 node-3; 3s to 4s slow-disk node-1; 3s to 4.1s full-disk node-2")
		expect(t, "calls for disks", w.asked("measure", "sync"), "measure disks of cluster 1, sync disks of cluster 1")
		expect(t, "calls for a slow one", w.asked("harm"), "harm disk of node-1 by 50ms")
		expect(t, "warnings", strings.Join(run.warnings, "; "), "a, 3 nodes, 1 thread: the nodes used fault-injection disks, where fsync took 2.00 ms instead of 1.00 ms")
		for _, f := range run.faults {
			if (f.Detail == "50ms") != (f.Action == "slow-disk") {
				t.Errorf("%+v", f)
			}
		}
		if run.Run.LostNodes != 0 {
			t.Errorf("%d nodes are lost", run.Run.LostNodes)
		}
	})
}

func TestRejectsImpossibleFaults(t *testing.T) {
	alone := driver.Node{Command: []string{"x"}, Leads: driver.Probe{Address: "a:1"}}
	inside, mute, contained := alone, alone, alone
	inside.Command, mute.Leads, contained.Cgroup = nil, driver.Probe{}, "x"
	replaces := func(w *world) { w.description.Capabilities = append(w.description.Capabilities, "replace-member") }
	for name, c := range map[string]struct {
		fault string
		nodes int
		node  driver.Node
		world func(w *world)
		setup func(s *experiment.Setup)
		want  string
	}{
		"nobody follows": {
			fault: "{do: kill, to: follower, at: 1s}", nodes: 1, node: alone,
			want: "cannot inject kill follower at 1s into a with 1 node: a cluster of 1 node has no follower: use at least 3 nodes, or choose another target",
		},
		"no such node": {
			fault: "{do: kill, to: 4, at: 1s}", nodes: 3, node: alone,
			want: "cannot inject kill node 4 at 1s into a with 3 nodes: the target node does not exist: want a node number from 1 to 3",
		},
		"who leads is not said": {
			fault: "{do: kill, to: leader, at: 1s}", nodes: 3, node: mute,
			want: "cannot inject kill leader at 1s into a with 3 nodes: the plugin cannot identify the leader: use the target \"any\" or a node number",
		},
		"the driver finds the leader": {
			fault: "{do: kill, to: leader, at: 1s}", nodes: 3, node: mute,
			world: func(w *world) { w.description.FindsLeader = true },
		},
		"who leads need not be said": {fault: "{do: kill, to: leader, at: 1s}", nodes: 1, node: mute},
		"a pause inside the plugin": {
			fault: "{do: pause, to: any, at: 1s, for: 1s}", nodes: 3, node: inside,
			want: "cannot inject pause any at 1s for 1s into a with 3 nodes: node-1: the node runs inside the plugin: choose a store whose nodes are processes",
		},
		"a kill inside the plugin": {fault: "{do: kill, to: any, at: 1s, for: 1s}", nodes: 3, node: inside},
		"a pause of a container": {
			fault: "{do: pause, to: any, at: 1s, for: 1s}", nodes: 3, node: contained,
			want: "cannot inject pause any at 1s for 1s into a with 3 nodes: node-1: another program manages the node's processes, so they cannot be paused: use kill or stop instead",
		},
		"a disk inside the plugin": {
			fault: "{do: power, to: all, at: 1s}", nodes: 3, node: inside,
			want: "cannot inject power all at 1s into a with 3 nodes: node-1: the node runs inside the plugin: choose a store whose nodes are processes",
		},
		"a disk of a container": {
			fault: "{do: slow-disk, by: 1ms, to: any, at: 1s, for: 1s}", nodes: 3, node: contained,
			want: "cannot inject slow-disk by 1ms any at 1s for 1s into a with 3 nodes: node-1: another program manages the node's processes and data",
		},
		"nodes of others": {
			fault: "{do: kill, to: any, at: 1s}", nodes: 1, node: alone, setup: func(s *experiment.Setup) { s.Endpoints = map[string][]string{"a": {"h:1"}} },
			want: "cannot inject kill any at 1s into a at h:1: the cluster is external: remove the endpoints so that benchctl starts the nodes, or remove the fault",
		},
		"a partition of one": {
			fault: "{do: partition, to: any, from: nodes, at: 1s, for: 1s}", nodes: 1, node: alone,
			want: "cannot inject partition any from nodes at 1s for 1s into a with 1 node: there is no other node: use at least 3 nodes, or apply the fault to the links to clients (\"from: clients\")",
		},
		"a partition on machines of others": {
			fault: "{do: partition, to: any, way: in, at: 1s, for: 1s}", nodes: 3, node: alone, setup: func(s *experiment.Setup) { s.NodeHosts = []string{"ssh:n1"} },
			want: "cannot inject partition any one way in at 1s for 1s into a with 3 nodes: benchctl does not control the network of nodes on ssh:n1: remove the node hosts or the fault",
		},
		"a partition inside the plugin": {
			fault: "{do: delay, by: 5ms, to: any, at: 1s, for: 1s}", nodes: 3, node: inside,
			want: "a with 3 nodes cannot run on an emulated network: node-1: the node runs inside the plugin: choose a store whose nodes are processes",
		},
		"a lost majority": {
			fault: "{do: replace-member, to: majority, at: 1s}", nodes: 3, node: alone, world: replaces,
			want: "cannot inject replace-member majority at 1s into a with 3 nodes: the remaining nodes must form a majority: target fewer nodes",
		},
		"a lost node with a disk that fails": {
			fault: "{do: replace-member, to: 1, at: 1s}, {do: power, to: 2, at: 1s}", nodes: 3, node: alone, world: replaces,
			want: "cannot inject replace-member node 1 at 1s into a with 3 nodes: replacing a member cannot be combined with disk faults, because the fault-injecting disk would keep the old node's data: remove this fault or the disk faults",
		},
		"data that is nowhere": {
			fault: "{do: replace-member, to: 1, at: 1s}", nodes: 3, node: alone, world: replaces,
			want: "cannot inject replace-member node 1 at 1s into a with 3 nodes: node-1: the plugin does not report the node's data directory in Node.Data",
		},
		"a new member of others": {
			fault: "{do: replace-member, to: 1, at: 1s}", nodes: 3, node: alone, world: replaces, setup: func(s *experiment.Setup) { s.Endpoints = map[string][]string{"a": {"h:1", "h:2", "h:3"}} },
			want: "cannot inject replace-member node 1 at 1s into a at h:1, h:2, h:3: the cluster is external: remove the endpoints so that benchctl starts the nodes, or remove the fault",
		},
		"no nodes": {
			fault: "{do: kill, to: any, at: 1s}", nodes: 1, node: alone, world: func(w *world) { w.description.Capabilities = nil },
			want: "cannot inject kill any at 1s into a with 1 node: the plugin starts no nodes: remove the fault, or choose a store whose nodes benchctl starts",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.HasPrefix(c.fault, "{do: slow-disk") {
				testenv.NeedFUSE(t) // otherwise the error would be about FUSE
			}
			w := newWorld(t)
			w.node = c.node
			if c.world != nil {
				c.world(w)
			}
			plan := plantest.Plan(t, func(s *experiment.Spec) {
				s.Workloads, s.Setups[0].Nodes = []experiment.Workload{{Definition: plantest.WithFaults(t, c.fault)}}, []int{c.nodes}
				if c.setup != nil {
					c.setup(&s.Setups[0])
				}
			})
			_, err := w.Execute(t.Context(), plan)
			if got := fmt.Sprint(err); got != c.want && (c.want != "" || err != nil) {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			if c.want != "" && w.asked("begin run", "deploy") != "" {
				t.Errorf("%s", w.asked("begin run", "deploy"))
			}
		})
	}
}

// TestEveryActionHasAHandler checks that faultHandlers matches load.Actions.
func TestEveryActionHasAHandler(t *testing.T) {
	for _, name := range load.ActionNames() {
		if faultHandlers[name].do == nil {
			t.Errorf("nothing executes %s", name)
		}
	}
	if len(faultHandlers) != len(load.Actions) {
		t.Errorf("%d ways for %d actions", len(faultHandlers), len(load.Actions))
	}
}

// Every follower is targeted once before any is targeted again.
func TestTwoFaultsTargetDifferentNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load = timed
		plan := plantest.Plan(t, func(s *experiment.Spec) {
			s.Workloads, s.Setups[0].Nodes = []experiment.Workload{{Definition: plantest.WithFaults(t, "{do: kill, to: follower, every: 2s}")}}, []int{5}
		})
		if _, err := w.Execute(t.Context(), plan); err != nil {
			t.Fatal(err)
		}
		targetNodes := map[string]int{}
		for _, f := range w.runs[0].faults {
			targetNodes[f.Nodes[0]]++
		}
		if len(targetNodes) != 4 || targetNodes["node-1"] > 0 {
			t.Errorf("%v", targetNodes)
		}
	})
}

// The new member is added to the cluster while its node is still down.
func TestNewMemberIsAddedBeforeItStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.load, w.node.Data = timed, "data"
		w.description.Capabilities = append(w.description.Capabilities, "replace-member")
		d := plantest.WithFaults(t, "{do: replace-member, to: 1, at: 1s, for: 2s}")
		if _, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) { s.Workloads = []experiment.Workload{{Definition: d}} })); err != nil {
			t.Fatal(err)
		}
		run := w.runs[0]
		expect(t, "faults", told(run.faults), "1s to 3.1s replace-member node-1")
		expect(t, "asked", w.asked("lose", "replace-member", "start"), "lose node-1, replace-member 127.0.0.1:1, start node-1")
		if len(run.warnings) > 0 || run.Run.LostNodes != 0 {
			t.Errorf("%v, %d lost nodes", run.warnings, run.Run.LostNodes)
		}
	})
}

// Maintenance operations go to the plugin, with the target node's endpoint.
func TestDriverPerformsMaintenanceOperations(t *testing.T) {
	const upkeep = "{do: compact, at: 1s}, {do: snapshot, to: 1, at: 2s}, {do: defragment, to: each, every: 4s}"
	for name, c := range map[string]struct {
		endpoints map[string][]string
		asked     string
	}{
		"a cluster of its own":  {nil, "compact , snapshot 127.0.0.1:1, defragment 127.0.0.1:1, defragment 127.0.0.1:1"},
		"a cluster of somebody": {map[string][]string{"a": {"h:1"}}, "compact , snapshot h:1, defragment h:1, defragment h:1"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				w.load = timed
				w.description.Capabilities = append(w.description.Capabilities, "compact", "snapshot", "defragment")
				w.on["snapshot 127.0.0.1:1"] = func() error { time.Sleep(time.Second); return nil }
				plan := plantest.Plan(t, func(s *experiment.Spec) {
					s.Workloads, s.Setups[0].Nodes, s.Setups[0].Endpoints = []experiment.Workload{{Definition: plantest.WithFaults(t, upkeep)}}, []int{1}, c.endpoints
					s.Allow = []load.Effect{load.EffectCompaction, load.EffectSnapshot, load.EffectDefragmentation}
				})
				if outcome, err := w.Execute(t.Context(), plan); err != nil || outcome.Complete != 1 {
					t.Fatalf("%+v, %v", outcome, err)
				}
				expect(t, "asked", w.asked("compact", "snapshot", "defragment"), c.asked)
				run := w.runs[0]
				inspection := 0 // the fake plugin cannot report an existing cluster's members, health or storage
				if c.endpoints != nil {
					inspection = 3
				}
				if len(run.warnings) != inspection || len(run.faults) != 4 || len(run.faults[0].Nodes) > 0 || c.endpoints == nil && run.faults[1].Undone != 3*time.Second {
					t.Errorf("%s; %v", told(run.faults), run.warnings)
				}
			})
		})
	}
}

func TestParsePlanRestoresFaults(t *testing.T) {
	const given, said = "kill:leader@50%+100ms", "create: kill leader at 1s for 100ms"
	plan := plantest.Plan(t, func(s *experiment.Spec) {
		s.Workloads[0].Params = map[string][]string{workload.ParamFaults: {workload.NoFaults, given}}
	})
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	read, err := experiment.ParsePlan(document, workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	for i, run := range read.Runs {
		want := ""
		if run.Params[workload.ParamFaults] == given {
			want = said
		}
		if got, _, _ := strings.Cut(strings.Join(run.Load.DescribeFaults(), "\n"), "\n"); got != want || !slices.Equal(run.Load.DescribeFaults(), plan.Runs[i].Load.DescribeFaults()) {
			t.Errorf("run %d with %q: %q", i, run.Params[workload.ParamFaults], run.Load.DescribeFaults())
		}
	}
	if len(read.Runs) != 2 {
		t.Errorf("%d runs", len(read.Runs))
	}
}
