package clitest

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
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
	return &UsersEtcd{t, members, BystanderEtcdClient(t, members)}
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
