package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
	"github.com/benchctl/benchctl/workloads"
)

// bystander is another client of a cluster, which shares no code with benchctl's driver. It
// holds keys with history, a lease and a watch, as far as the store has them.
type bystander struct {
	// state returns all that the client can see: every key of the cluster, its own old
	// revisions, all leases, the members and the leader.
	state func() map[string]string
	// write changes the watched key.
	write func(value string)
	// next waits for the next event of the watch, and returns the key's value.
	next func() string

	before map[string]string
}

// expectUndisturbed fails the test if anything has changed or was left behind.
func (b *bystander) expectUndisturbed(t *testing.T) {
	t.Helper()
	if diff := cmp.Diff(b.before, b.state()); diff != "" {
		t.Errorf("the cluster has changed (-before +after):\n%.4000s", diff)
	}
	value := "written at " + time.Now().String()
	b.write(value)
	if got := b.next(); got != value {
		t.Errorf("the watch delivered %q, want %q", got, value)
	}
	b.before = b.state()
}

// sharedStore describes how to start a cluster that benchctl shares with a bystander.
type sharedStore struct {
	driver.Driver
	setup   driver.Setup // of the deployment
	session string       // the session timeout of benchctl's clients, if the store has one
	join    func(t *testing.T, endpoints []string) *bystander
	atLeast int // the number of workloads that must run
}

var (
	// The long election timeout keeps the leader in place on a busy machine.
	sharedEtcd = sharedStore{etcd.Driver(), driver.Setup{Nodes: 3, Options: map[string]string{"sync": "false", "election": "5s"}}, "3s", joinEtcd, 30}
	sharedKine = sharedStore{kine.Driver(), driver.Setup{Options: map[string]string{"sync": "false"}}, "", joinKine, 22}
)

// deploy starts the cluster.
func (s sharedStore) deploy(t *testing.T) *drivertest.Deployment {
	t.Helper()
	drivertest.Needs(t, s.Driver)
	testenv.Slow(t)
	testenv.WithoutRace(t)
	return drivertest.Deploy(t, s.Driver, s.setup)
}

// enter connects the bystander.
func (s sharedStore) enter(t *testing.T, endpoints []string) *bystander {
	t.Helper()
	b := s.join(t, endpoints)
	b.before = b.state()
	b.expectUndisturbed(t) // proves that the checks work before benchctl runs
	return b
}

// TestBystanderNoticesNothing runs every shipped workload on a cluster that another client
// uses. A workload either completes, or is refused before it starts.
func TestBystanderNoticesNothing(t *testing.T) {
	t.Parallel()
	for _, store := range []sharedStore{
		sharedEtcd,
		sharedKine,
		{zookeeper.Driver(), driver.Setup{Options: map[string]string{"sync": "false", "tick-time": "500ms", "jvm-flags": forSeconds}}, "3s", joinZooKeeper, 25},
		{consul.Driver(), driver.Setup{Options: map[string]string{"session-timeout": "4s"}}, "4s", joinConsul, 26},
		{nats.Driver(), driver.Setup{Options: map[string]string{"sync-interval": "2m"}}, "", joinNATS, 19},
		{redis.Driver(), driver.Setup{Options: map[string]string{"appendfsync": "no"}}, "3s", joinRedis, 24},
	} {
		t.Run(store.Info().Name, func(t *testing.T) {
			t.Parallel()
			deployed := store.deploy(t)
			other := store.enter(t, deployed.Endpoints())
			ran := runCatalogue(t, store, deployed.Endpoints())
			t.Logf("%d workloads ran", ran)
			if ran < store.atLeast {
				t.Errorf("want at least %d", store.atLeast)
			}
			other.expectUndisturbed(t)
		})
	}
}

// runCatalogue tries every shipped workload, and returns how many ran. Those that are expected
// to run share one experiment, which is much faster than a process for each.
func runCatalogue(t *testing.T, s sharedStore, endpoints []string) (ran int) {
	definitions, err := workloads.All()
	testenv.Must(t, err)
	var together []*workload.Definition
	for _, d := range definitions {
		l, _, err := d.Bind(nil)
		testenv.Must(t, err)
		if runsOnSharedCluster(l, s.Driver) {
			together = append(together, d)
		} else if alone := s.startBriefly(t, endpoints, d); alone.wait() == cmdenv.ExitUsage {
			expectNoRun(alone)
		} else {
			ran += expectComplete(alone, 1)
		}
	}
	all := s.startBriefly(t, endpoints, together...)
	all.waitWithin(20 * time.Minute)
	if verifiedWithBystander(s.Driver) {
		all.expectVerified()
	}
	return ran + expectComplete(all, len(together))
}

// runsOnSharedCluster reports whether a load must run on any existing cluster of a store, without consent.
func runsOnSharedCluster(l *load.Load, d driver.Driver) bool {
	essential, _ := l.Effects()
	lacking := experiment.Lacking(l, protocol.Describe(d), driver.Guarantees{})
	return len(essential) == 0 && len(lacking) == 0 && !slices.ContainsFunc(l.Groups, load.Group.Aimed)
}

// verifiedWithBystander reports whether TestShippedDefinitionsRunOnEveryStore relies on a store's
// runs in TestBystanderNoticesNothing.
func verifiedWithBystander(d driver.Driver) bool {
	return slices.Contains([]string{"etcd", "zookeeper"}, d.Info().Name)
}

// briefParams holds the parameter values that shorten a workload. The compaction interval is short
// enough that a compaction would happen. With the short sessions of this test, the renewals of 1,000
// live clients would overload a busy machine.
var briefParams = map[string]string{
	"duration": "100ms", "warmup": "30ms", "keys": "100", "tries": "2", "compaction": "10ms",
	"instances": "20", "readers": "20", "clients": "30", "holders": "2",
}

// startBriefly starts an experiment with short forms of the workloads.
func (s sharedStore) startBriefly(t *testing.T, endpoints []string, definitions ...*workload.Definition) *started {
	name, options := s.Info().Name, ""
	if s.session != "" {
		options = name + ".session-timeout: " + s.session
	}
	plan := &strings.Builder{}
	fmt.Fprintf(plan, "name: all\nstores: [%s]\nthreads: 3\nsetups: [{endpoints: {%[1]s: ['%s']}, options: {%s}}]\nworkloads:\n", name, strings.Join(endpoints, "', '"), options)
	for _, d := range definitions {
		var params []string
		for _, p := range d.Params {
			if value, ok := briefParams[p.Name]; ok {
				params = append(params, p.Name+": "+value)
			}
		}
		fmt.Fprintf(plan, "  - {workload: %s, params: {%s}}\n", d.Ref(), strings.Join(params, ", "))
	}
	dir := t.TempDir()
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(plan.String()), 0o600))
	return start(t, filepath.Join(dir, "a.db"), "run", filepath.Join(dir, "all.yaml"), "--reuse-clusters", "--storage-limit", ampleStorage)
}

// expectNoRun checks that benchctl has not even created the archive.
func expectNoRun(s *started) {
	s.t.Helper()
	if _, err := os.Stat(s.archive); !os.IsNotExist(err) {
		s.t.Errorf("the experiment was refused only after it began (%v):\n%s", err, &s.stderr)
	}
}

// expectComplete checks that a finished experiment has the given number of complete runs with
// successful operations, and returns their actual number.
func expectComplete(s *started, want int) int {
	s.t.Helper()
	got, _ := strconv.Atoi(s.ask("select count(*) from runs where state = 'complete' and id in (select run_id from summaries where ops > 0)"))
	// Such short runs on a busy machine may miss the targets of a workload.
	if code := s.cmd.ProcessState.ExitCode(); code != cmdenv.ExitDone && code != cmdenv.ExitThreshold || got != want {
		s.t.Errorf("exit code %d, %d of %d runs complete:\n%s", code, got, want, &s.stderr)
	}
	return got
}

// receive waits for the next event of a watch.
func receive[Event any](t *testing.T, events <-chan Event) (event Event) {
	t.Helper()
	select {
	case event, open := <-events:
		if !open {
			t.Fatal("the watch has ended")
		}
		return event
	case <-time.After(2 * time.Minute):
		t.Fatal("the watch delivers nothing")
		return event
	}
}
