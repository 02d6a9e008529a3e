// Package mystore is the benchctl driver for my-store.
package mystore

import (
	"cmp"
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	name = "my-store"
	port = 7000 // the servers' default port
)

// Driver returns the driver. Both main and the tests use it.
func Driver() driver.Driver { return mystore{} }

type mystore struct{}

// Info describes the driver. It must not need a running store.
func (mystore) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: "0.1.0",
		Summary: "a driver for my-store",
		Session: (*session)(nil), // benchctl detects capabilities from this type's methods
		// Options: append(driver.ExternalOptions(name), driver.Option{Name: "quorum", Type: driver.Int, Default: "2", Help: "…"}),
	}
}

// Guarantees returns a setup's guarantees, or an error if the setup is invalid. The
// guarantees are archived and printed with every result, and decide which stores this one
// can be ranked against.
func (mystore) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	err := cmp.Or(setup.CheckEndpoints(port), setup.CheckReads(name, driver.Linearizable))
	if err == nil && setup.Nodes != 1 {
		err = fmt.Errorf("%s runs on one node, not %d", name, setup.Nodes)
	}
	return driver.Guarantees{
		// Two stores are ranked only if these three guarantees are equal and known.
		Durability: driver.DurableMemory, // or DurableFsync, or NotKnown if the servers do not report it
		HeldBy:     driver.Primary,       // or Majority, if a write waits for a quorum
		Reads:      driver.Linearizable,

		// They must also be reached in the same way: in-process, over a network, or over TLS.
		Connections:       connections, // of each session
		SharedConnections: 0,           // set this instead if all sessions share a pool
		TLS:               false,

		LargestValue:     1_000_000, // in bytes; workloads with larger values are rejected
		FailureDetection: "",        // such as "election timeout 1s", if the store fails over
		NoFailover:       false,     // true if it has replicas, but none takes over by itself

		// Reports print these. With each optional interface, also declare whether the store has the
		// feature, as in Watches: driver.BuiltIn, or your driver builds it (driver.ByDriver).
		Features: driver.Features{StrongestReads: driver.Linearizable, DefaultReads: driver.Linearizable},
	}, err
}

// Open connects to the servers at setup.Endpoints, which come from --endpoints or from
// Provision.
func (mystore) Open(_ context.Context, setup driver.Setup) (driver.Store, error) {
	return &store{setup}, nil
}

// store holds the state that a run's sessions share.
type store struct{ setup driver.Setup }

// Session opens the session of one thread. The second argument, unused here, is the
// session's index. Use it to spread sessions over the nodes.
func (s *store) Session(ctx context.Context, _ int) (driver.Session, error) {
	client, err := dial(ctx, s.setup.Endpoints)
	if err != nil {
		return nil, driver.Classed(driver.Unavailable, err)
	}
	return &session{client: client, guard: driver.NewGuard(s.setup.Timeout, client.abort)}, nil
}

func (s *store) Close() error { return nil }
