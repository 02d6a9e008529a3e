package virtual

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

// Network is a set of virtual hosts on this machine, each served by an agent, and the
// links between them.
type Network struct {
	*network.Network
	hosts []host.Host
}

// Start creates a network of hosts with the given names. The argument `program` is the
// path of benchctl-agent, which serves the hosts and acts as the network's hub.
func Start(ctx context.Context, names []string, program string) (*Network, error) {
	links, err := network.Start(ctx, network.Options{Hub: program, Hosts: make([]network.HostOptions, len(names))})
	if err != nil {
		return nil, err
	}
	n := &Network{links, make([]host.Host, len(names))}
	var connecting errgroup.Group
	for i, name := range names {
		connecting.Go(func() (err error) {
			n.hosts[i], err = Connect(ctx, name, links.Hosts[i], program)
			return err
		})
	}
	if err := connecting.Wait(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// Hosts returns the hosts. Links refer to hosts by their index in this slice.
func (n *Network) Hosts() []host.Host { return n.hosts }

// Close kills all processes on the hosts and removes the network.
func (n *Network) Close() error {
	var closing errgroup.Group
	for _, h := range n.hosts {
		if h != nil {
			closing.Go(h.Close)
		}
	}
	err := closing.Wait()
	n.Network.Close()
	return err
}
