package clusters_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
)

// A run that lost a node is complete, and its results are printed with a warning.
// Comparisons exclude it unless it is selected explicitly.
func TestRunWithLostNodeIsExcluded(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	const leftOut = "skipped 1 run .*lost a node.*`benchctl report lost:1.."
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", clitest.Creating(t), "--option", "raftembed.placement=processes", "--nodes", "3", "--threads", "3", "--duration", "8s", "--notes")
	s.Measuring()
	if err := syscall.Kill(s.PIDOf("benchctl-plugin-raftembed node"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	warning := `raftembed, 3 nodes, 3 threads(, [a-z ]+)?, phase create: node-\d .*\(signal: killed\) [\d.]+ \S*s .*\[invalid: node-exited\]`
	if out := s.Stdout.String(); !strings.Contains(out, "ops/s") || !regexp.MustCompile(warning).MatchString(out) {
		t.Errorf("standard output:\n%s", out)
	}
	s.Expect("select state, lost_nodes from runs", "complete,1")
	chart := filepath.Join(t.TempDir(), "t.svg")
	s.Says(leftOut, cmdenv.ExitFailed, "report")
	s.Says(leftOut, cmdenv.ExitFailed, "plot", "throughput", "-o", chart)
	s.Says(warning, cmdenv.ExitDone, "report", "lost:1", "--notes")
	s.Says("wrote", cmdenv.ExitDone, "plot", "throughput", "lost:1", "-o", chart)
	s.Says(warning, cmdenv.ExitDone, "show", "1")
	s.Verify()
	s.NoneLeft()
}

func TestANodeThatHangsIsLost(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := underLoad(t, clitest.EtcdSubject, "for: 8s")
	testenv.Suspend(t, s.PIDOf(clitest.EtcdSubject.Node))
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	s.Expect("select state, lost_nodes from runs", "complete,1")
	s.Says(`node-\d did not respond after the load`, cmdenv.ExitDone, "show", "1")
	s.NoneLeft()
}

// smallQuota is etcd with a quota of 1 MiB.
func smallQuota(d driver.Driver) driver.Driver {
	return drivertest.Provisioned{Driver: d, By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for _, n := range nodes {
			n.Command[slices.Index(n.Command, "--quota-backend-bytes")+1] = "1048576"
		}
		return nodes, err
	}}
}

// filling is a workload in which every value exceeds the quota of smallQuota.
const filling = `name: filling
version: 1
summary: creates more than there is room for
source: made up
keys: {space: thread, choose: sequential}
values: {size: 1100000}
phases:
  - {name: create, mix: {create: 1}, ops: 2}
`

func TestFullDatabase(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	file := filepath.Join(t.TempDir(), "filling.yaml")
	if err := os.WriteFile(file, []byte(filling), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(cluster ...string) *clitest.Process {
		s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), append([]string{"run", file, "--store", "etcd", "--threads", "2"}, cluster...)...)
		if code := s.Wait(); code != cmdenv.ExitFailed {
			t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
		}
		return s
	}
	// benchctl fills only a cluster that it deployed.
	s := run("--nodes", "1", "--option", "etcd.flag.quota-backend-bytes=1048576")
	if lines := s.Stderr.String(); !regexp.MustCompile(`phase create: [0-9,]+ operations? failed.*none succeeded.*other: out of space: .*database space exceeded`).MatchString(lines) {
		t.Errorf("standard error:\n%s", lines)
	}
	s.Expect("select count(*) > 0, min(error like '%database space exceeded%') from failures where op = 'create'", "1,1")
	s.Verify()

	servers := drivertest.Deploy(t, smallQuota(etcd.Driver()), driver.Setup{})
	other, err := clientv3.New(clientv3.Config{Endpoints: servers.Endpoints()})
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if _, err := other.Put(t.Context(), "large", strings.Repeat("x", 1_100_000)); !errors.Is(err, rpctypes.ErrNoSpace) {
		t.Fatalf("filling the database: %v", err)
	}
	if lines := run("--endpoints", strings.Join(servers.Endpoints(), ",")).Stderr.String(); !strings.Contains(lines, ": the server's database is full: ") {
		t.Errorf("standard error:\n%s", lines)
	}
}

// When connections to an endpoint of an external cluster are lost, the warning names the
// endpoint.
func TestLostEndpointIsReported(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	servers := drivertest.Deploy(t, etcd.Driver(), driver.Setup{Nodes: 3})
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", clitest.Creating(t), "--store", "etcd", "--endpoints", strings.Join(servers.Endpoints(), ","), "--threads", "3", "--duration", "8s", "--notes")
	s.Measuring()
	// If the leader died, other sessions would time out and change their endpoints too.
	leader, err := servers.Leader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	follower := slices.IndexFunc(servers.Names(), func(name string) bool { return name != leader })
	if err := servers.KillNode(t.Context(), servers.Names()[follower]); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	want := "sessions lost their connection 1 time, to " + servers.Endpoints()[follower] + " (1)"
	if follower == 0 { // the run's heartbeat has a session on the first endpoint too
		want = "sessions lost their connection 2 times, to " + servers.Endpoints()[follower] + " (2)"
	}
	if !strings.Contains(s.Stdout.String(), want) {
		t.Errorf("standard output:\n%s\nwant %s", s.Stdout.String(), want)
	}
	s.NoneLeft()
}
