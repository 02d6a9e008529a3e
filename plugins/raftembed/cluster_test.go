package raftembed

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMain lets the test binary run a node, like the plugin binary.
func TestMain(m *testing.M) {
	drivertest.Commands(Driver())
	goleak.VerifyTestMain(m)
}

// rig is a cluster under test.
type rig struct {
	*node.Cluster
	t      testing.TB
	driver driver.Driver
	setup  driver.Setup
	store  driver.Store
}

// steady returns options with which a busy machine causes neither an election nor an
// expired session. A single node has no leader to lose, and starts sooner with the defaults.
func steady(nodes int, placement string) map[string]string {
	options := map[string]string{"placement": placement, "session-timeout": "6s"}
	if nodes > 1 {
		options["heartbeat"], options["election"] = "2s", "2s"
	}
	return options
}

// deploy starts a cluster and opens it. Options are pairs of name and value.
func deploy(t testing.TB, nodes int, options ...string) *rig {
	t.Helper()
	d := Driver()
	given := steady(nodes, embedded)
	for i := 0; i < len(options); i += 2 {
		given[options[i]] = options[i+1]
	}
	filled, err := driver.FillOptions("raftembed", d.Info().Options, given)
	if err != nil {
		t.Fatal(err)
	}
	setup := driver.Setup{Nodes: nodes, Reads: driver.Linearizable, Options: filled, Timeout: 5 * time.Second}
	if _, err := d.Guarantees(t.Context(), setup); err != nil {
		t.Fatal(err)
	}
	provisioner := d.(driver.Provisioner)
	ports, err := provisioner.Ports(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := node.Deploy(t.Context(), node.Deployment{
		Dir: t.TempDir(), Name: "cluster", Setup: setup, Ports: ports,
		Provision: provisioner.Provision, Inside: d.(node.Controller), Report: func(node.LifecycleEvent) {},
	})
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{Cluster: cluster, t: t, driver: d, setup: setup}
	t.Cleanup(r.close)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	r.setup.Endpoints = cluster.Endpoints()
	r.reopen(ctx)
	return r
}

func (r *rig) close() {
	if r.setup.Option("placement") == embedded {
		for _, name := range r.Running() {
			if err := r.StopNode(context.Background(), name); err != nil {
				r.t.Error(err)
			}
		}
	}
	if err := r.Close(false); err != nil {
		r.t.Error(err)
	}
}

func (r *rig) reopen(ctx context.Context) {
	r.t.Helper()
	store, err := r.driver.Open(ctx, r.setup)
	if err != nil {
		r.t.Fatal(err)
	}
	r.store = store
}

func (r *rig) session(thread int) *session {
	r.t.Helper()
	s, err := r.store.Session(r.t.Context(), thread)
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { s.Close() })
	return s.(*session)
}

// each runs a test on every placement and on one and three nodes.
func each(t *testing.T, test func(t *testing.T, r *rig)) {
	for _, placement := range []string{embedded, processes} {
		for _, nodes := range []int{1, 3} {
			t.Run(fmt.Sprintf("%s/%d", placement, nodes), func(t *testing.T) {
				t.Parallel()
				test(t, deploy(t, nodes, "placement", placement))
			})
		}
	}
}

func TestRejectsInvalidSetups(t *testing.T) {
	options := func(pairs ...string) map[string]string {
		given := map[string]string{}
		for i := 0; i < len(pairs); i += 2 {
			given[pairs[i]] = pairs[i+1]
		}
		filled, err := driver.FillOptions("raftembed", Driver().Info().Options, given)
		if err != nil {
			t.Fatal(err)
		}
		return filled
	}
	cases := map[string]driver.Setup{
		"two nodes":        {Nodes: 2, Reads: driver.Linearizable, Options: options()},
		"stale reads":      {Nodes: 1, Reads: driver.Stale, Options: options()},
		"short heartbeat":  {Nodes: 1, Reads: driver.Linearizable, Options: options("heartbeat", "1ms")},
		"no snapshot ever": {Nodes: 1, Reads: driver.Linearizable, Options: options("snapshot-threshold", "0")},
		"short session":    {Nodes: 1, Reads: driver.Linearizable, Options: options("session-timeout", "1ms")},
	}
	for name, setup := range cases {
		if _, err := Driver().Guarantees(t.Context(), setup); err == nil {
			t.Errorf("%s: not refused", name)
		}
	}
	weaker, err := Driver().Guarantees(t.Context(), driver.Setup{Nodes: 3, Reads: driver.Sequential, Options: options("sync", "false")})
	if err != nil || weaker.Durability != driver.DurableMemory || weaker.Reads != driver.Sequential {
		t.Errorf("without sync: %+v, %v", weaker, err)
	}
}

func TestDurabilityOfExternalCluster(t *testing.T) {
	t.Parallel()
	for sync, want := range map[string]driver.Durability{"true": driver.DurableFsync, "false": driver.DurableMemory} {
		external := deploy(t, 3, "placement", processes, "sync", sync).setup
		external.External = true
		external.Options = maps.Clone(external.Options)
		external.Options["sync"] = "true" // the default, which makes the driver query the nodes
		g, err := Driver().Guarantees(t.Context(), external)
		if err != nil || g.Durability != want || len(g.Notes) > 0 {
			t.Errorf("sync=%s: %+v, %v", sync, g, err)
		}
		if sync == "false" {
			continue
		}
		external.Endpoints = external.Endpoints[:1]
		g, err = Driver().Guarantees(t.Context(), external)
		if err != nil || g.Durability != driver.NotKnown || !strings.Contains(fmt.Sprint(g.Notes), "the cluster has 3 members, but the endpoint count is 1") {
			t.Errorf("one of three: %+v, %v", g, err)
		}
	}
}

func TestReportsNewLeader(t *testing.T) {
	testenv.Slow(t)
	for _, placement := range []string{embedded, processes} {
		t.Run(placement, func(t *testing.T) {
			r := deploy(t, 3, "placement", placement)
			first, err := r.Leader(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if err := r.KillNode(t.Context(), first); err != nil {
				t.Fatal(err)
			}
			next, err := r.Leader(t.Context())
			if err != nil || next == first {
				t.Errorf("leader before: %s, after: %s (%v); want a different leader", first, next, err)
			}
			if err := r.StartNode(t.Context(), first); err != nil {
				t.Error(err)
			}
		})
	}
}
