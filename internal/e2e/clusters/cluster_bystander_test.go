package clusters_test

import (
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/clitest"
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

var (
	// The long election timeout keeps the leader in place on a busy machine.
	sharedEtcd = clitest.SharedStore{
		Driver:  etcd.Driver(),
		Setup:   driver.Setup{Nodes: 3, Options: map[string]string{"sync": "false", "election": "5s"}},
		Session: "3s",
		Join:    clitest.JoinEtcd,
		AtLeast: 30,
	}
	sharedKine = clitest.SharedStore{
		Driver:  kine.Driver(),
		Setup:   driver.Setup{Options: map[string]string{"sync": "false"}},
		Join:    clitest.JoinKine,
		AtLeast: 22,
	}
)

// TestBystanderNoticesNothing runs every shipped workload on a cluster that another client
// uses. A workload either completes, or is refused before it starts.
func TestBystanderNoticesNothing(t *testing.T) {
	t.Parallel()
	for _, store := range []clitest.SharedStore{
		sharedEtcd,
		sharedKine,
		{
			Driver:  zookeeper.Driver(),
			Setup:   driver.Setup{Options: map[string]string{"sync": "false", "tick-time": "500ms", "jvm-flags": clitest.ForSeconds}},
			Session: "3s",
			Join:    clitest.JoinZooKeeper,
			AtLeast: 25,
		},
		{
			Driver:  consul.Driver(),
			Setup:   driver.Setup{Options: map[string]string{"session-timeout": "4s"}},
			Session: "4s",
			Join:    clitest.JoinConsul,
			AtLeast: 26,
		},
		{
			Driver:  nats.Driver(),
			Setup:   driver.Setup{Options: map[string]string{"sync-interval": "2m"}},
			Join:    clitest.JoinNATS,
			AtLeast: 19,
		},
		{
			Driver:  redis.Driver(),
			Setup:   driver.Setup{Options: map[string]string{"appendfsync": "no"}},
			Session: "3s",
			Join:    clitest.JoinRedis,
			AtLeast: 24,
		},
	} {
		t.Run(store.Info().Name, func(t *testing.T) {
			t.Parallel()
			deployed := deployShared(t, store)
			other := store.Enter(t, deployed.Endpoints())
			ran := runCatalogue(t, store, deployed.Endpoints())
			t.Logf("%d workloads ran", ran)
			if ran < store.AtLeast {
				t.Errorf("want at least %d", store.AtLeast)
			}
			other.ExpectUndisturbed(t)
		})
	}
}

// runCatalogue tries every shipped workload, and returns how many ran. Those that are expected
// to run share one experiment, which is much faster than a process for each.
func runCatalogue(t *testing.T, s clitest.SharedStore, endpoints []string) (ran int) {
	definitions, err := workloads.All()
	testenv.Must(t, err)
	var together []*workload.Definition
	for _, d := range definitions {
		l, _, err := d.Bind(nil)
		testenv.Must(t, err)
		if runsOnSharedCluster(l, s.Driver) {
			together = append(together, d)
		} else if alone := startBriefly(t, s, endpoints, d); alone.Wait() == cmdenv.ExitUsage {
			expectNoRun(alone)
		} else {
			ran += expectComplete(alone, 1)
		}
	}
	all := startBriefly(t, s, endpoints, together...)
	all.WaitWithin(20 * time.Minute)
	if verifiedWithBystander(s.Driver) {
		expectVerified(all)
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

// expectNoRun checks that benchctl has not even created the archive.
func expectNoRun(s *clitest.Process) {
	s.T.Helper()
	if _, err := os.Stat(s.Archive); !os.IsNotExist(err) {
		s.T.Errorf("the experiment was refused only after it began (%v):\n%s", err, &s.Stderr)
	}
}

// expectComplete checks that a finished experiment has the given number of complete runs with
// successful operations, and returns their actual number.
func expectComplete(s *clitest.Process, want int) int {
	s.T.Helper()
	got, _ := strconv.Atoi(s.Ask("select count(*) from runs where state = 'complete' and id in (select run_id from summaries where ops > 0)"))
	// Such short runs on a busy machine may miss the targets of a workload.
	if code := s.Cmd.ProcessState.ExitCode(); code != cmdenv.ExitDone && code != cmdenv.ExitThreshold || got != want {
		s.T.Errorf("exit code %d, %d of %d runs complete:\n%s", code, got, want, &s.Stderr)
	}
	return got
}
