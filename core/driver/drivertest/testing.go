// Package drivertest is what tests of a driver need: it deploys the driver's
// store, serves the driver over the protocol, and puts it through the suite of
// core/conformance.
package drivertest

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/conformance"
	"github.com/benchctl/benchctl/core/disk"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/internal/testenv"
)

// Deployment is a store that was deployed for a test, with the methods of its
// cluster: Names, Endpoints, Running and Leader tell of the nodes, StopNode,
// KillNode, LoseNode and StartNode act on one by its name, Logs is what they printed last, once
// it is closed. Setup has its endpoints filled in.
//
//	deployed := drivertest.Deploy(t, mystore.Driver(), driver.Setup{Nodes: 3})
//	store, err := mystore.Driver().Open(t.Context(), deployed.Setup)
//	…
//	err = deployed.KillNode(t.Context(), deployed.Names()[0])
type Deployment = conformance.Deployment

// Deploy fills in a setup, deploys the store if the driver can, within three
// minutes, and takes it down at the end of the test. What the setup leaves out has
// a default: options those of the driver, nodes 1, reads linearizable, timeout 5 s.
func Deploy(t testing.TB, d driver.Driver, setup driver.Setup) *Deployment {
	t.Helper()
	return deploy(t, d, setup, false)
}

func deploy(t testing.TB, d driver.Driver, setup driver.Setup, disks bool) *Deployment {
	t.Helper()
	deployed, err := conformance.Deploy(t.Context(), t.TempDir(), d, setup, commandsCalled, func(e conformance.NodeEvent) {
		t.Logf("%s %s %s", e.Kind, e.Node, e.Detail)
	}, disks)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := deployed.Close(); err != nil {
			t.Error(err)
		}
	})
	return deployed
}

// Provisioned is a driver whose nodes are deployed in another way than its own.
type Provisioned struct {
	driver.Driver
	// By takes the driver's place as the one that describes the nodes.
	By func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error)
}

// Ports is how many ports the driver's own nodes need.
func (p Provisioned) Ports(ctx context.Context, setup driver.Setup) (int, error) {
	return p.Driver.(driver.Provisioner).Ports(ctx, setup)
}

// Provision describes the nodes.
func (p Provisioned) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	return p.By(ctx, p.Driver.(driver.Provisioner), setup, places)
}

// Initiate makes a store of the nodes as the driver does, if there is anything to do.
func (p Provisioned) Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error {
	if i, ok := p.Driver.(driver.Initiator); ok {
		return i.Initiate(ctx, setup, places)
	}
	return nil
}

var called bool // Commands was

// commandsCalled refuses nodes that run in the test's binary where TestMain does
// not call Commands: each would run all tests, which deploy nodes again.
func commandsCalled(nodes []driver.Node) error {
	self, err := os.Executable()
	if err != nil || called {
		return err
	}
	for _, n := range nodes {
		programs := append([]driver.Process{{Command: n.Command}}, n.Helpers...)
		if slices.ContainsFunc(programs, func(p driver.Process) bool { return len(p.Command) > 0 && p.Command[0] == self }) {
			return fmt.Errorf("%s runs in the test's own binary: call drivertest.Commands(…) first in TestMain, or it runs the tests again", n.Name)
		}
	}
	return nil
}

// Commands executes a command of a driver that is a Commander, and ends the
// process, if the test's binary was started with the name of one. A driver whose
// nodes run in the plugin's own binary calls it first in TestMain, for in a test
// that binary is the test's. So do tests of losses of power.
func Commands(d driver.Driver) {
	called = true
	disk.Main()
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

// Needs ends a test, as Lacks does, if something is missing.
func Needs(t testing.TB, d driver.Driver) {
	t.Helper()
	if server, installed := testenv.Server(d.Info().Name); installed {
		testenv.Need(t, server, func() error { return conformance.Missing(t.Context(), d) })
	} else if err := conformance.Missing(t.Context(), d); err != nil {
		Lacks(t, err.Error())
	}
}

// Lacks ends a test for want of something that is to be installed. The test is
// skipped, but in CI, where everything is to be tested, it fails.
func Lacks(t testing.TB, what string) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatal(what)
	}
	t.Skip(what)
}

// Serve offers a driver over the protocol, in this process, until the test
// ends, and returns a client of it.
func Serve(t testing.TB, d driver.Driver) *client.Client {
	t.Helper()
	listener := bufconn.Listen(1 << 20)
	server := grpc.NewServer(plugin.ServerOptions()...)
	plugin.Register(server, d)
	served := make(chan struct{})
	go func() {
		defer close(served)
		_ = server.Serve(listener) // ends with Stop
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
