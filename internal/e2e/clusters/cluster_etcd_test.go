package clusters_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
)

// createsOf100kB writes 40 MB with two threads.
const createsOf100kB = "mix: {create: 1}, ops: 200"

func TestEtcdBehindNginxIsNotFilled(t *testing.T) {
	t.Parallel()
	e := clitest.StartUsersEtcd(t, 1, 30_000_000)
	address, fill := behindNginx(e.T, e.Members...), fillWorkload(e.T, 100_000, createsOf100kB)

	// This workload never writes, so a notice that waited for its writes would never come.
	reading := e.Prepare(address, fillWorkload(e.T, 1, "mix: {list: 1}, think: 100ms, for: 4m"), "--threads", "1")
	log, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	reading.Cmd.Stderr = log
	reading.Begin()
	clitest.Eventually(t, "the notice of the budget", func() bool {
		text, _ := os.ReadFile(log.Name())
		return strings.Contains(string(text), "budget of 16.0 MiB")
	})
	if err := reading.Cmd.Process.Signal(os.Interrupt); err != nil || reading.Wait() != cmdenv.ExitInterrupted {
		text, _ := os.ReadFile(log.Name())
		t.Fatalf("interrupt: %v, %v\n%s", err, reading.Cmd.ProcessState, text)
	}

	before := etcdState(e).Revision
	e.Run(cmdenv.ExitUsage, address, fill, "--threads", "2")
	if after := etcdState(e).Revision; after != before {
		t.Errorf("a rejected plan took the revision from %d to %d", before, after)
	}

	// 6 MB fit only with the limit, and 40 MB never do.
	given := e.Run(0, address, fillWorkload(e.T, 100_000, "mix: {create: 1}, ops: 30"), "--threads", "2", "--storage-limit", "quota-backend-bytes=28MiB")
	given.ExpectWarning("storage-budget", false)
	e.Run(cmdenv.ExitUsage, address, fill, "--threads", "2", "--storage-limit", "quota-backend-bytes=28MiB")
	expectUnharmed(e)
}

func TestFirstOutOfSpaceErrorStopsTheRun(t *testing.T) {
	t.Parallel()
	e := clitest.StartUsersEtcd(t, 1, 5_000_000)
	address, fill := behindNginx(e.T, e.Members...), fillWorkload(e.T, 100_000, createsOf100kB)
	s := e.Run(cmdenv.ExitFailed, address, fill, "--threads", "2", "--storage-limit", "quota-backend-bytes=1GiB") // the limit is wrong
	s.Expect("select sum(errors) between 1 and 2 from summaries", "1")                                            // at most one for each thread
	if state := etcdState(e); state.Alarms != 1 || state.Keys > 0 {
		t.Errorf("%+v, want an alarm and no keys", state)
	}
	for _, s := range []*clitest.Process{s, e.Run(cmdenv.ExitFailed, address, fill, "--dry-run")} {
		if !strings.Contains(s.Stderr.String(), "etcdctl alarm disarm") {
			t.Errorf("no advice on recovery:\n%s", &s.Stderr)
		}
	}
}

func TestOneWriteAboveTheFreeQuotaIsNotSent(t *testing.T) {
	t.Parallel()
	e := clitest.StartUsersEtcd(t, 1, 1_000_000)
	e.Run(cmdenv.ExitUsage, e.Members[0], fillWorkload(e.T, 1_200_000, "mix: {create: 1}, ops: 1"), "--threads", "1")
	expectUnharmed(e)
	e.Run(0, e.Members[0], fillWorkload(e.T, 1000, "mix: {create: 1}, ops: 1"), "--threads", "1")
}

func TestMembersBehindOneAddress(t *testing.T) {
	t.Parallel()
	e := clitest.StartUsersEtcd(t, 3, 30_000_000)
	small := fillWorkload(e.T, 100, "mix: {create: 1}, ops: 5")
	address := behindNginx(e.T, e.Members...) // passes only gRPC, so the members' health is unknown
	expectRefusal(e.Run(cmdenv.ExitUsage, address, small, "--threads", "2"), "degraded-cluster")
	s := e.Run(0, address, small, "--threads", "2", "--allow", "degraded-cluster")
	s.Expect("select nodes from runs", "3")
	s.ExpectWarning("members-without-endpoint", true)

	// etcd's own proxy lists itself as the only member.
	proxy := startProxy(e.T, func(address, dir string) *exec.Cmd {
		return exec.Command("etcd", "grpc-proxy", "start", "--endpoints", strings.Join(e.Members, ","), "--listen-addr", address, "--advertise-client-url", address, "--data-dir", dir)
	})
	s = e.Run(0, proxy, small, "--threads", "2")
	s.ExpectWarning("cluster-size-unknown", true)
	s.ExpectWarning("cluster-health-unknown", true)
	s.ExpectWarning("storage-budget", false)
	expectUnharmed(e)
}

func TestDryRunChecksEtcdCredentials(t *testing.T) {
	t.Parallel()
	e := clitest.StartUsersEtcd(t, 1, 30_000_000)
	etcdtest.RequirePassword(t, e.Members, nil, "right-password")
	for credentials, want := range map[string]int{"root:right-password": 0, "root:wrong-password": cmdenv.ExitFailed, "": cmdenv.ExitFailed} {
		args := []string{"read-write", "--dry-run"}
		if credentials != "" {
			args = append(args, "--option", "etcd.credentials="+tempFile(e.T, "credentials", credentials))
		}
		s := e.Run(want, e.Members[0], args...)
		if text := s.Stderr.String(); strings.Contains(text, "-password") || want != 0 && !strings.Contains(text, "etcd.credentials") {
			t.Errorf("with %q:\n%s", credentials, text)
		}
	}
}

func TestASecondInterruptWarnsOfKeysOnlyOnAnExistingCluster(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	cluster := clitest.StartUsersEtcd(t, 1, 1<<30)
	const phase = "mix: {create: 1}, rate: 100, for: 4m"
	for s, want := range map[*clitest.Process]bool{
		cluster.Prepare(cluster.Members[0], fillWorkload(cluster.T, 1, phase)):                                                         true,
		clitest.Prepared(t, "", nil, filepath.Join(t.TempDir(), "a.db"), "run", "--store", "etcd", "--nodes", "1", "--duration", "4m"): false,
	} {
		s.Begin()
		s.Measuring()
		plugin := s.PIDOf("benchctl-plugin-etcd")
		testenv.Must(t, syscall.Kill(plugin, syscall.SIGSTOP)) // which delays the graceful shutdown
		testenv.Must(t, s.Cmd.Process.Signal(os.Interrupt))
		time.Sleep(time.Second)
		testenv.Must(t, s.Cmd.Process.Signal(os.Interrupt))
		time.Sleep(time.Second)
		_ = syscall.Kill(plugin, syscall.SIGCONT) // it may have ended with benchctl
		code := s.Wait()
		if code != -1 || strings.Contains(s.Stderr.String(), "`benchctl clean --remove` removes them") != want {
			t.Errorf("exit code %d, want death by the signal; want the warning: %t\n%s", code, want, &s.Stderr)
		}
	}
}

func TestKubernetesLeavesNothingOnEtcd(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		end  func(*clitest.Process) error // nil lets the run complete
		want int
	}{
		"completed":     {nil, 0},
		"interrupted":   {func(s *clitest.Process) error { return s.Cmd.Process.Signal(os.Interrupt) }, cmdenv.ExitInterrupted},
		"plugin killed": {func(s *clitest.Process) error { return syscall.Kill(s.PIDOf("benchctl-plugin-etcd"), syscall.SIGKILL) }, cmdenv.ExitPlugin},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := clitest.StartUsersEtcd(t, 1, 1<<30)
			foreign, err := cluster.Admin.Grant(t.Context(), 3600)
			if err != nil {
				t.Fatal(err)
			}
			duration := "4m"
			if c.end == nil {
				duration = "1s"
			}
			s := cluster.Prepare(cluster.Members[0], "kubernetes@1", "--warmup", "200ms", "--duration", duration)
			s.Begin()
			if c.end != nil {
				s.Measuring()
				clitest.Eventually(t, "the run has a lease", func() bool { return etcdState(cluster).Leases > 1 })
				if err := c.end(s); err != nil {
					t.Fatal(err)
				}
			}
			if code := s.Wait(); code != c.want {
				t.Errorf("exit code %d, want %d\n%s", code, c.want, &s.Stderr)
			}
			if c.end == nil {
				s.Expect("select sum(ops) > 0 from summaries where op = 'create-leased'", "1")
			}
			if _, err := cluster.Admin.Revoke(t.Context(), foreign.ID); err != nil {
				t.Errorf("another client's lease: %v", err)
			}
			expectUnharmed(cluster)
		})
	}
}
