// Package network creates a virtual network on one Linux machine. Each host has its own
// network namespace, an IP address and a link to every other host. Each direction of a
// link can be cut or given delay, loss and a bandwidth limit, and the kernel counts its
// traffic.
//
// A separate process, the hub, owns the whole network. Nothing is named or bound to a
// file, so the kernel removes the namespaces, links and processes when the hub exits. The
// hub exits with its parent, even after SIGKILL.
//
// The caller stays in its own namespace. It asks the hub to dial, listen and start
// processes on hosts, and the hub passes the sockets back.
//
// The hosts are connected through a bridge. A partition uses nftables there, and causes silence
// rather than "no route to host". A shaper in user space applies delay, loss and bandwidth limits,
// and keeps frames in order. The kernel's netem is never used, because some kernels lack it and
// results should be comparable between machines.
package network

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"
)

// Max is the maximum number of hosts in a network.
const Max = 32

// ErrImpossible matches the errors returned when the current user cannot create a network
// on this machine.
var ErrImpossible = errors.New("cannot create a virtual network on this machine")

// Options configures a network.
type Options struct {
	// Hub is the program to run as the hub. Its main function must call Main. Empty means
	// the current executable.
	Hub   string
	Hosts []HostOptions
}

// HostOptions configures one host.
type HostOptions struct {
	// Clock is the offset of the host's monotonic clock from the local one.
	Clock time.Duration
}

// Network is a set of hosts and the links between them. It is safe for concurrent use.
type Network struct {
	Hosts []*Host
	hub   *hubProcess
}

// Start creates a network. If a privilege or kernel feature is missing, the error matches
// ErrImpossible, names the cause and suggests a fix.
func Start(ctx context.Context, o Options) (*Network, error) {
	if len(o.Hosts) < 1 || len(o.Hosts) > Max {
		return nil, fmt.Errorf("a network has 1 to %d hosts, not %d", Max, len(o.Hosts))
	}
	hub, err := startHub(o.Hub)
	if err != nil {
		return nil, fmt.Errorf("create a virtual network: %w", explain(err))
	}
	n := &Network{hub: hub}
	for i, host := range o.Hosts {
		n.Hosts = append(n.Hosts, &Host{Address: address(i), number: i, clock: host.Clock, hub: hub})
	}
	if _, err := hub.ask(ctx, request{Build: len(o.Hosts)}); err != nil {
		n.Close()
		return nil, fmt.Errorf("create a virtual network: %w", explain(err))
	}
	return n, nil
}

// Check tests whether this process can create a network, shape a link and start a process
// on a host. It returns the same errors as Start.
func Check(ctx context.Context, hub string) error {
	n, err := Start(ctx, Options{Hub: hub, Hosts: make([]HostOptions, 2)})
	if err != nil {
		return err
	}
	defer n.Close()
	if err := n.Shape(ctx, Shape{Delay: time.Microsecond}, Way{From: 0, To: 1}); err != nil {
		return explain(err)
	}
	_, err = n.Hosts[0].Start(ctx, Command{Args: []string{"true"}})
	return explain(err)
}

// Close kills all processes on the hosts and removes the network. It may be called more
// than once.
func (n *Network) Close() { n.hub.end() }

// address returns a host's IP address.
func address(number int) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, 0, byte(number + 1)}) }
