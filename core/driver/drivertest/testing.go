// Package drivertest provides helpers for testing a driver. It deploys the driver's store,
// serves the driver over the plugin protocol, and runs the suite of internal/deploy/conformance.
package drivertest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Deployment is a cluster deployed for a test. Names, Endpoints, Running and Leader
// describe its nodes. StopNode, KillNode, LoseNode and StartNode act on a node by name.
// After Close, Logs returns the end of the nodes' output. Setup has the endpoints filled
// in.
//
//	deployed := Deploy(t, mystore.Driver(), driver.Setup{Nodes: 3})
//	store, err := mystore.Driver().Open(t.Context(), deployed.Setup)
//	…
//	err = deployed.KillNode(t.Context(), deployed.Names()[0])
type Deployment = conformance.Deployment

// Deploy deploys the store, if the driver can, and shuts it down when the test ends. It
// allows three minutes. Unset fields of setup default to the driver's default options, one
// node, linearizable reads and a timeout of 5 s. A failed test prints the nodes' logs.
func Deploy(t testing.TB, d driver.Driver, setup driver.Setup) *Deployment {
	t.Helper()
	return deploy(t, d, setup, false)
}

func deploy(t testing.TB, d driver.Driver, setup driver.Setup, disks bool) *Deployment {
	t.Helper()
	dir := t.TempDir()
	check := func(nodes []driver.Node) error { return errors.Join(commandsCalled(nodes), admitUsers(nodes, dir)) }
	deployed, err := conformance.Deploy(t.Context(), dir, d, setup, check, func(e conformance.NodeEvent) {
		t.Logf("%s %s %s", e.Kind, e.Node, e.Detail)
	}, disks)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := deployed.Close(); err != nil {
			t.Error(err)
		}
		if t.Failed() && deployed.Cluster != nil {
			for _, name := range deployed.Names() {
				t.Logf("log of %s:\n%s", name, deployed.Logs()[name])
			}
		}
	})
	return deployed
}

// admitUsers lets nodes that run as another user pass through a test's temporary directory and its parent, which is also the test's.
func admitUsers(nodes []driver.Node, dir string) error {
	if os.Geteuid() != 0 || !slices.ContainsFunc(nodes, func(n driver.Node) bool { return n.User != "" }) {
		return nil
	}
	return errors.Join(os.Chmod(dir, 0o711), os.Chmod(filepath.Dir(dir), 0o711)) //nolint:gosec // the nodes' directories are private
}

// Provisioned wraps a driver and overrides how its nodes are deployed.
type Provisioned struct {
	driver.Driver
	// By replaces the driver's Provision method. Its argument `own` is the wrapped driver.
	By func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error)
}

// Ports returns the number of ports that the wrapped driver's nodes need.
func (p Provisioned) Ports(ctx context.Context, setup driver.Setup) (int, error) {
	return p.Driver.(driver.Provisioner).Ports(ctx, setup)
}

// Provision describes the nodes.
func (p Provisioned) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	return p.By(ctx, p.Driver.(driver.Provisioner), setup, places)
}

// Initiate calls the wrapped driver's Initiate method, if it has one.
func (p Provisioned) Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error {
	if i, ok := p.Driver.(driver.Initiator); ok {
		return i.Initiate(ctx, setup, places)
	}
	return nil
}

var called bool // whether Commands has been called

// commandsCalled returns an error if a node would run the test binary and TestMain has not
// called Commands. Such a node would run all the tests, which would deploy more nodes.
func commandsCalled(nodes []driver.Node) error {
	self, err := os.Executable()
	if err != nil || called {
		return err
	}
	for _, n := range nodes {
		programs := append([]driver.Process{{Command: n.Command}}, n.Helpers...)
		if slices.ContainsFunc(programs, func(p driver.Process) bool { return len(p.Command) > 0 && p.Command[0] == self }) {
			return fmt.Errorf("%s runs in the test's own binary: call drivertest.Commands(…) first in TestMain, or the child process runs the tests again",
				n.Name)
		}
	}
	return nil
}

// Commands runs a subcommand of a driver.Commander and exits, if the test binary was
// started with that subcommand's name. Call Commands first in TestMain if the driver's
// nodes run the plugin's own binary, because in a test they run the test binary instead.
func Commands(d driver.Driver) {
	called = true
	commander, ok := d.(driver.Commander)
	if !ok || len(os.Args) < 2 {
		return
	}
	for _, c := range commander.Commands() {
		if c.Name != os.Args[1] {
			continue
		}
		if err := c.Run(context.Background(), os.Args[2:]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
}

// Needs ends the test, as Lacks does, if a program that the driver needs is not installed.
func Needs(t testing.TB, d driver.Driver) {
	t.Helper()
	if server, installed := testenv.Server(d.Info().Name); installed {
		testenv.Need(t, server, func() error { return conformance.Missing(t.Context(), d) })
	} else if err := conformance.Missing(t.Context(), d); err != nil {
		Lacks(t, err.Error())
	}
}

// Lacks ends a test because a dependency is not installed. Outside CI it skips the test.
// In CI it fails the test, because every test must run there.
func Lacks(t testing.TB, what string) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatal(what)
	}
	t.Skip(what)
}

// Serve serves a driver over the plugin protocol in this process until the test ends, and
// returns a client for it.
func Serve(t testing.TB, d driver.Driver) *client.Client {
	t.Helper()
	listener := bufconn.Listen(1 << 20)
	server := grpc.NewServer(plugin.ServerOptions()...)
	plugin.Register(server, d)
	served := make(chan struct{})
	go func() {
		defer close(served)
		_ = server.Serve(listener) // returns when the server is stopped
	}()
	conn, err := grpc.NewClient("passthrough:///plugin", append(client.DialOptions(),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		conn.Close()
		server.Stop()
		<-served
	})
	return client.New(d.Info().Name, conn, nil)
}
