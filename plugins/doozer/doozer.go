// Package doozer is the driver for Doozer, a lock service whose server was last changed in
// 2013. The driver implements the published protocol without a client library.
package doozer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

const (
	name          = "doozer"
	driverVersion = "0.1.0"
)

// Driver returns the Doozer driver.
func Driver() driver.Driver { return doozer{} }

type doozer struct{}

func (doozer) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "Doozer, an in-memory lock service, discontinued in 2013",
		Options: []driver.Option{
			{Name: "binary", Type: driver.Program, Help: "doozerd binary to deploy, as a path or a name on PATH; empty: doozerd"},
		},
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "SET"},
	}
}

var features = driver.Features{
	SequentialKeys: driver.ByDriver, // the revision of a write to a counter file
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	StrongestReads: driver.Sequential,
	DefaultReads:   driver.Sequential,
}

func (doozer) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{
		Durability: driver.DurableMemory, HeldBy: driver.Majority, Reads: driver.Sequential,
		Connections: 1, LargestValue: largestValue, Features: features,
		Notes: []string{"set and delete each take two requests, a read and a write, and do not detect a concurrent delete between them"},
	}
	if setup.Nodes > 1 {
		g.Notes = append(g.Notes, "a server serves reads from its own replica, which may be stale")
		if !setup.External {
			g.FailureDetection = "no leader, fill delay 100ms" // doozerd's default
		}
	}
	err := cmp.Or(checkSchemes(setup), setup.CheckEndpoints(8046), setup.CheckQuorum(name), setup.CheckReads(name, driver.Linearizable, driver.Sequential))
	if err == nil && serverbinary.NeededHere(setup) {
		_, err = server(setup)
	}
	return g, err
}

func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		if strings.Contains(endpoint, "://") || strings.HasPrefix(endpoint, "doozer:?") { // such a URI may contain a secret
			return errors.New("an endpoint has a scheme: write host:port")
		}
	}
	return nil
}

func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "build it from source (no distribution packages it)", "doozerd")
}

func (doozer) Ports(context.Context, driver.Setup) (int, error) { return 1, nil }

// Provision starts the first server as a one-node cluster, and attaches the others to it.
func (doozer) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	binary, err := server(setup)
	if err != nil {
		return nil, err
	}
	// A server is ready once its replica contains the cluster's name.
	question := request{verb: verbGet, path: []byte("/ctl/name"), rev: latest}.frame(nil)
	var nodes []driver.Node
	for i, place := range places {
		address := place.Address(0)
		node := driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: address,
			Command:  []string{binary, "-c", cluster, "-l", address, "-w", "false"},
			Ready:    driver.Probe{Address: address, Send: string(question), Expect: cluster},
		}
		if i > 0 {
			node.Command = append(node.Command, "-a", places[0].Address(0))
			node.After = []string{driver.NodeName(0)}
		}
		nodes = append(nodes, node)
	}
	return nodes, nil
}

const cluster = "benchctl"

// Initiate creates a slot in /ctl/cal for each attached server. A server is a read-only
// follower until it claims a slot.
func (doozer) Initiate(ctx context.Context, setup driver.Setup, _ []driver.Place) error {
	s := &store{setup: setup}
	err := s.withConnection(ctx, 0, func(l *connection) error {
		for i := 1; i < len(setup.Endpoints); i++ {
			if _, err := write(l, fmt.Appendf(nil, "/ctl/cal/%d", i), nil, absent); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.await(ctx)
}
