package doozer

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
)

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
	err := s.withConnection(ctx, 0, func(c *connection) error {
		for i := 1; i < len(setup.Endpoints); i++ {
			if _, err := write(c, fmt.Appendf(nil, "/ctl/cal/%d", i), nil, absent); err != nil {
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
