package clitest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
)

// UsersEtcd is a cluster of the installed etcd, which benchctl treats as an existing one.
// Before 3.6, etcd publishes its quota only at /metrics.
type UsersEtcd struct {
	T       *testing.T
	Members []string
	Admin   *clientv3.Client
}

// StartUsersEtcd starts a cluster with a storage quota in bytes.
func StartUsersEtcd(t *testing.T, nodes, quota int) *UsersEtcd {
	t.Helper()
	binary := testenv.NeedProgram(t, testenv.Etcd, "etcd")
	testenv.WithoutRace(t)
	provision := func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Command = append(nodes[i].Command, fmt.Sprint("--quota-backend-bytes=", quota), "--bcrypt-cost=4")
		}
		return nodes, err
	}
	servers := drivertest.Provisioned{Driver: etcd.Driver(), By: provision}
	members := drivertest.Deploy(t, servers, driver.Setup{Nodes: nodes, Timeout: time.Minute, Options: map[string]string{"binary": binary}}).Endpoints()
	admin, err := clientv3.New(clientv3.Config{Endpoints: members, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = admin.Close() })
	return &UsersEtcd{t, members, admin}
}

// Proxy starts the program that command returns for a free address, and returns the address.
func Proxy(e *UsersEtcd, command func(address, dir string) *exec.Cmd) string {
	t := e.T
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
	Eventually(t, "the proxy listens", func() bool { return Accepts(address) })
	return address
}

// BehindNginx returns an address that balances gRPC over all members, and has no /metrics.
func (e *UsersEtcd) BehindNginx() string {
	e.T.Helper()
	program := testenv.NeedProgram(e.T, testenv.Nginx, "/usr/sbin/nginx")
	return Proxy(e, func(address, dir string) *exec.Cmd {
		config := fmt.Sprintf(`daemon off; master_process off; pid pid; events {}
http {
	access_log off; client_max_body_size 0;
	client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
	upstream etcd { server %s; }
	server { listen %s http2; location / { grpc_pass grpc://etcd; } }
}`, strings.Join(e.Members, "; server "), address)
		return exec.Command(program, "-p", dir, "-c", e.File("nginx.conf", config), "-e", "stderr")
	})
}

// File writes a temporary file, and returns its path.
func (e *UsersEtcd) File(name, text string) string {
	e.T.Helper()
	path := filepath.Join(e.T.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		e.T.Fatal(err)
	}
	return path
}

// Workload returns a workload file with one phase.
func (e *UsersEtcd) Workload(valueSize int, phase string) string {
	const text = "name: fill\nversion: 1\nsummary: test\nsource: test\nkeys: {space: thread}\nvalues: {size: %d}\nphases:\n  - {name: load, %s}\n"
	return e.File("fill.yaml", fmt.Sprintf(text, valueSize, phase))
}

// Prepare returns a run that has not started.
func (e *UsersEtcd) Prepare(endpoint string, args ...string) *Process {
	e.T.Helper()
	dir := e.T.TempDir()
	command := []string{"run", "--store", "etcd", "--endpoints", endpoint, "--timeout", "1m"}
	return Prepared(e.T, dir, nil, filepath.Join(dir, "a.db"), append(command, args...)...)
}

// Run runs an experiment against an endpoint, and checks its exit code.
func (e *UsersEtcd) Run(want int, endpoint string, args ...string) *Process {
	e.T.Helper()
	s := e.Prepare(endpoint, args...)
	s.Begin()
	if code := s.Wait(); code != want {
		e.T.Fatalf("%v: exit code %d, want %d\n%s%s", args, code, want, &s.Stdout, &s.Stderr)
	}
	return s
}

// State returns the cluster's revision, and how many keys, leases and alarms it has.
func (e *UsersEtcd) State() (state struct{ Revision, Keys, Leases, Alarms int }) {
	e.T.Helper()
	ctx := e.T.Context()
	keys, err1 := e.Admin.Get(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithCountOnly())
	leases, err2 := e.Admin.Leases(ctx)
	alarms, err3 := e.Admin.AlarmList(ctx)
	if err := errors.Join(err1, err2, err3); err != nil {
		e.T.Fatal(err)
	}
	state.Revision = int(keys.Header.Revision)
	state.Keys = int(keys.Count)
	state.Leases = len(leases.Leases)
	state.Alarms = len(alarms.Alarms)
	return state
}

// ExpectUnharmed checks that the cluster has no keys, leases or alarms.
func (e *UsersEtcd) ExpectUnharmed() {
	e.T.Helper()
	if s := e.State(); s.Keys+s.Leases+s.Alarms > 0 {
		e.T.Errorf("left behind: %+v", s)
	}
}
