package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
)

// usersEtcd is a cluster of the installed etcd, which benchctl treats as an existing one.
// Before 3.6, etcd publishes its quota only at /metrics.
type usersEtcd struct {
	t       *testing.T
	members []string
	admin   *clientv3.Client
}

func startUsersEtcd(t *testing.T, nodes, quota int) *usersEtcd {
	t.Helper()
	binary := testenv.NeedProgram(t, testenv.Etcd, "etcd")
	testenv.WithoutRace(t)
	servers := drivertest.Provisioned{Driver: etcd.Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Command = append(nodes[i].Command, fmt.Sprint("--quota-backend-bytes=", quota), "--bcrypt-cost=4")
		}
		return nodes, err
	}}
	members := drivertest.Deploy(t, servers, driver.Setup{Nodes: nodes, Timeout: time.Minute, Options: map[string]string{"binary": binary}}).Endpoints()
	admin, err := clientv3.New(clientv3.Config{Endpoints: members, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { admin.Close() })
	return &usersEtcd{t, members, admin}
}

// proxy starts the program that command returns for a free address, and returns the address.
func proxy(e *usersEtcd, command func(address, dir string) *exec.Cmd) string {
	t := e.t
	t.Helper()
	ports, err := host.This.TakePorts(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { host.This.ReleasePorts(ports...) })
	address := fmt.Sprint("127.0.0.1:", ports[0])
	cmd := command(address, t.TempDir())
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	eventually(t, "the proxy listens", func() bool { return accepts(address) })
	return address
}

// behindNginx returns an address that balances gRPC over all members, and has no /metrics.
func (e *usersEtcd) behindNginx() string {
	e.t.Helper()
	program := testenv.NeedProgram(e.t, testenv.Nginx, "/usr/sbin/nginx")
	return proxy(e, func(address, dir string) *exec.Cmd {
		config := fmt.Sprintf(`daemon off; master_process off; pid pid; events {}
http {
	access_log off; client_max_body_size 0;
	client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
	upstream etcd { server %s; }
	server { listen %s http2; location / { grpc_pass grpc://etcd; } }
}`, strings.Join(e.members, "; server "), address)
		return exec.Command(program, "-p", dir, "-c", e.file("nginx.conf", config), "-e", "stderr")
	})
}

func (e *usersEtcd) file(name, text string) string {
	e.t.Helper()
	path := filepath.Join(e.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		e.t.Fatal(err)
	}
	return path
}

// workload returns a workload file with one phase.
func (e *usersEtcd) workload(valueSize int, phase string) string {
	return e.file("fill.yaml", fmt.Sprintf("name: fill\nversion: 1\nsummary: test\nsource: test\nkeys: {space: thread}\nvalues: {size: %d}\nphases:\n  - {name: load, %s}\n", valueSize, phase))
}

// prepare returns a run that has not started.
func (e *usersEtcd) prepare(endpoint string, args ...string) *started {
	e.t.Helper()
	dir := e.t.TempDir()
	return prepared(e.t, dir, nil, filepath.Join(dir, "a.db"), append([]string{"run", "--store", "etcd", "--endpoints", endpoint, "--timeout", "1m"}, args...)...)
}

func (e *usersEtcd) run(want int, endpoint string, args ...string) *started {
	e.t.Helper()
	s := e.prepare(endpoint, args...)
	s.begin()
	if code := s.wait(); code != want {
		e.t.Fatalf("%v: exit code %d, want %d\n%s%s", args, code, want, &s.stdout, &s.stderr)
	}
	return s
}

// state returns the cluster's revision, and how many keys, leases and alarms it has.
func (e *usersEtcd) state() (state struct{ revision, keys, leases, alarms int }) {
	e.t.Helper()
	ctx := e.t.Context()
	keys, err1 := e.admin.Get(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithCountOnly())
	leases, err2 := e.admin.Leases(ctx)
	alarms, err3 := e.admin.AlarmList(ctx)
	if err := errors.Join(err1, err2, err3); err != nil {
		e.t.Fatal(err)
	}
	state.revision, state.keys, state.leases, state.alarms = int(keys.Header.Revision), int(keys.Count), len(leases.Leases), len(alarms.Alarms)
	return state
}

func (e *usersEtcd) expectUnharmed() {
	e.t.Helper()
	if s := e.state(); s.keys+s.leases+s.alarms > 0 {
		e.t.Errorf("left behind: %+v", s)
	}
}

func (s *started) expectWarning(code string, want bool) {
	s.t.Helper()
	if s.is("exists (select 1 from runs, json_each(warning_details) where value ->> 'code' = '"+code+"')") != want {
		s.t.Errorf("want the warning %s: %v; got\n%s", code, want, s.ask("select warnings from runs"))
	}
}

// createsOf100kB writes 40 MB with two threads.
const createsOf100kB = "mix: {create: 1}, ops: 200"

func TestEtcdBehindNginxIsNotFilled(t *testing.T) {
	t.Parallel()
	e := startUsersEtcd(t, 1, 30_000_000)
	address, fill := e.behindNginx(), e.workload(100_000, createsOf100kB)

	// This workload never writes, so a notice that waited for its writes would never come.
	reading := e.prepare(address, e.workload(1, "mix: {list: 1}, think: 100ms, for: 4m"), "--threads", "1")
	log, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	reading.cmd.Stderr = log
	reading.begin()
	eventually(t, "the notice of the budget", func() bool {
		text, _ := os.ReadFile(log.Name())
		return strings.Contains(string(text), "budget of 16.0 MiB")
	})
	if err := reading.cmd.Process.Signal(os.Interrupt); err != nil || reading.wait() != cmdenv.ExitInterrupted {
		text, _ := os.ReadFile(log.Name())
		t.Fatalf("interrupt: %v, %v\n%s", err, reading.cmd.ProcessState, text)
	}

	before := e.state().revision
	e.run(cmdenv.ExitUsage, address, fill, "--threads", "2")
	if after := e.state().revision; after != before {
		t.Errorf("a rejected plan took the revision from %d to %d", before, after)
	}

	// 6 MB fit only with the limit, and 40 MB never do.
	given := e.run(0, address, e.workload(100_000, "mix: {create: 1}, ops: 30"), "--threads", "2", "--storage-limit", "quota-backend-bytes=28MiB")
	given.expectWarning("storage-budget", false)
	e.run(cmdenv.ExitUsage, address, fill, "--threads", "2", "--storage-limit", "quota-backend-bytes=28MiB")
	e.expectUnharmed()
}

func TestFirstOutOfSpaceErrorStopsTheRun(t *testing.T) {
	t.Parallel()
	e := startUsersEtcd(t, 1, 5_000_000)
	address, fill := e.behindNginx(), e.workload(100_000, createsOf100kB)
	s := e.run(cmdenv.ExitFailed, address, fill, "--threads", "2", "--storage-limit", "quota-backend-bytes=1GiB") // the limit is wrong
	s.expect("select sum(errors) between 1 and 2 from summaries", "1")                                            // at most one for each thread
	if state := e.state(); state.alarms != 1 || state.keys > 0 {
		t.Errorf("%+v, want an alarm and no keys", state)
	}
	for _, s := range []*started{s, e.run(cmdenv.ExitFailed, address, fill, "--dry-run")} {
		if !strings.Contains(s.stderr.String(), "etcdctl alarm disarm") {
			t.Errorf("no advice on recovery:\n%s", &s.stderr)
		}
	}
}

func TestOneWriteAboveTheFreeQuotaIsNotSent(t *testing.T) {
	t.Parallel()
	e := startUsersEtcd(t, 1, 1_000_000)
	e.run(cmdenv.ExitUsage, e.members[0], e.workload(1_200_000, "mix: {create: 1}, ops: 1"), "--threads", "1")
	e.expectUnharmed()
	e.run(0, e.members[0], e.workload(1000, "mix: {create: 1}, ops: 1"), "--threads", "1")
}

func TestMembersBehindOneAddress(t *testing.T) {
	t.Parallel()
	e := startUsersEtcd(t, 3, 30_000_000)
	small := e.workload(100, "mix: {create: 1}, ops: 5")
	address := e.behindNginx() // passes only gRPC, so the members' health is unknown
	expectRefusal(e.run(cmdenv.ExitUsage, address, small, "--threads", "2"), "degraded-cluster")
	s := e.run(0, address, small, "--threads", "2", "--allow", "degraded-cluster")
	s.expect("select nodes from runs", "3")
	s.expectWarning("members-without-endpoint", true)

	// etcd's own proxy lists itself as the only member.
	proxy := proxy(e, func(address, dir string) *exec.Cmd {
		return exec.Command("etcd", "grpc-proxy", "start", "--endpoints", strings.Join(e.members, ","), "--listen-addr", address, "--advertise-client-url", address, "--data-dir", dir)
	})
	s = e.run(0, proxy, small, "--threads", "2")
	s.expectWarning("cluster-size-unknown", true)
	s.expectWarning("cluster-health-unknown", true)
	s.expectWarning("storage-budget", false)
	e.expectUnharmed()
}

func TestDryRunChecksEtcdCredentials(t *testing.T) {
	t.Parallel()
	e := startUsersEtcd(t, 1, 30_000_000)
	etcdtest.RequirePassword(t, e.members, nil, "right-password")
	for credentials, want := range map[string]int{"root:right-password": 0, "root:wrong-password": cmdenv.ExitFailed, "": cmdenv.ExitFailed} {
		args := []string{"read-write", "--dry-run"}
		if credentials != "" {
			args = append(args, "--option", "etcd.credentials="+e.file("credentials", credentials))
		}
		s := e.run(want, e.members[0], args...)
		if text := s.stderr.String(); strings.Contains(text, "-password") || want != 0 && !strings.Contains(text, "etcd.credentials") {
			t.Errorf("with %q:\n%s", credentials, text)
		}
	}
}

func TestASecondInterruptWarnsOfKeysOnlyOnAnExistingCluster(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	cluster := startUsersEtcd(t, 1, 1<<30)
	const phase = "mix: {create: 1}, rate: 100, for: 4m"
	for s, want := range map[*started]bool{
		cluster.prepare(cluster.members[0], cluster.workload(1, phase)):                                                        true,
		prepared(t, "", nil, filepath.Join(t.TempDir(), "a.db"), "run", "--store", "etcd", "--nodes", "1", "--duration", "4m"): false,
	} {
		s.begin()
		s.measuring()
		plugin := s.pidOf("benchctl-plugin-etcd")
		testenv.Must(t, syscall.Kill(plugin, syscall.SIGSTOP)) // which delays the graceful shutdown
		testenv.Must(t, s.cmd.Process.Signal(os.Interrupt))
		time.Sleep(time.Second)
		testenv.Must(t, s.cmd.Process.Signal(os.Interrupt))
		time.Sleep(time.Second)
		_ = syscall.Kill(plugin, syscall.SIGCONT) // it may have ended with benchctl
		code := s.wait()
		if code != -1 || strings.Contains(s.stderr.String(), "`benchctl clean --remove` removes them") != want {
			t.Errorf("exit code %d, want death by the signal; want the warning: %t\n%s", code, want, &s.stderr)
		}
	}
}

func TestKubernetesLeavesNothingOnEtcd(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		end  func(*started) error // nil lets the run complete
		want int
	}{
		"completed":     {nil, 0},
		"interrupted":   {func(s *started) error { return s.cmd.Process.Signal(os.Interrupt) }, cmdenv.ExitInterrupted},
		"plugin killed": {func(s *started) error { return syscall.Kill(s.pidOf("benchctl-plugin-etcd"), syscall.SIGKILL) }, cmdenv.ExitPlugin},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := startUsersEtcd(t, 1, 1<<30)
			foreign, err := cluster.admin.Grant(t.Context(), 3600)
			if err != nil {
				t.Fatal(err)
			}
			duration := "4m"
			if c.end == nil {
				duration = "1s"
			}
			s := cluster.prepare(cluster.members[0], "kubernetes@1", "--warmup", "200ms", "--duration", duration)
			s.begin()
			if c.end != nil {
				s.measuring()
				eventually(t, "the run has a lease", func() bool { return cluster.state().leases > 1 })
				if err := c.end(s); err != nil {
					t.Fatal(err)
				}
			}
			if code := s.wait(); code != c.want {
				t.Errorf("exit code %d, want %d\n%s", code, c.want, &s.stderr)
			}
			if c.end == nil {
				s.expect("select sum(ops) > 0 from summaries where op = 'create-leased'", "1")
			}
			if _, err := cluster.admin.Revoke(t.Context(), foreign.ID); err != nil {
				t.Errorf("another client's lease: %v", err)
			}
			cluster.expectUnharmed()
		})
	}
}
