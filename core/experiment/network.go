package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/network"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Network is an emulated network of hosts on this machine. *virtual.Network implements it.
type Network interface {
	Hosts() []host.Host
	Cut(ctx context.Context, directions ...network.Way) error
	Heal(ctx context.Context, directions ...network.Way) error
	Shape(ctx context.Context, s network.Shape, directions ...network.Way) error
	Close() error
}

// Networked reports whether the run's nodes and load generator each get their own host on
// an emulated network.
func (r Run) Networked() bool { return slices.Contains(r.NodeHosts, selection.OnNetwork) }

// Here reports whether the nodes that benchctl starts for the run are on this machine.
func (r Run) Here() bool { return len(r.NodeHosts) == 0 || r.Networked() }

// onNetwork puts the run on an emulated network if the run's distance (round-trip time) or
// faults need such a network. It does not do so for a run that specifies node hosts or
// endpoints.
func (r Run) onNetwork() Run {
	if asks := r.Distance != "" || r.load.NeedsNetwork(); asks && len(r.NodeHosts)+len(r.Endpoints) == 0 {
		r.NodeHosts = []string{selection.OnNetwork}
	}
	return r
}

// ErrNetwork matches errors for a setup that cannot use an emulated network.
var ErrNetwork = errors.New("cannot use an emulated network")

// checkNetwork rejects a setup that mixes the emulated network with other hosts, or that
// sets a distance (round-trip time) for nodes outside the emulated network.
func (s Setup) checkNetwork() error {
	networked := slices.Contains(s.NodeHosts, selection.OnNetwork)
	_, delayed := s.emulates()
	switch {
	case networked && len(s.NodeHosts) > 1:
		return errkind.Errorf(ErrNetwork, "the node host %q gives each node its own emulated host and cannot be combined with other hosts", selection.OnNetwork)
	case delayed && len(s.NodeHosts) > 0 && !networked:
		return errkind.Errorf(ErrNetwork, "cannot emulate a round-trip time between nodes on %s: set the node hosts to %q, or remove \"distance\"",
			s.NodeHosts[0], selection.OnNetwork)
	case delayed && len(s.Endpoints) > 0:
		return errkind.Errorf(ErrNetwork, "cannot emulate a round-trip time in an external cluster: remove the endpoints or \"distance\"")
	case (networked || delayed) && slices.Max(s.Nodes) >= network.Most:
		return errkind.Errorf(ErrNetwork, "an emulated network supports at most %d nodes, not %d: use fewer nodes, or run without the emulated network",
			network.Most-1, slices.Max(s.Nodes))
	}
	return nil
}

// launchOnNetwork launches the plugin on the last host of the run's emulated network.
func (k *deployments) launchOnNetwork(ctx context.Context, r Run) (_ *deployment, err error) {
	d := &deployment{}
	if d.links, err = k.joinNetwork(ctx, r); err != nil {
		return nil, &runFault{err}
	}
	if d.plugin, err = k.launcher.LaunchOn(ctx, d.pluginHost(), r.Store, r.Env); err != nil {
		return nil, &runFault{errors.Join(err, d.links.leave())}
	}
	return d, nil
}

// joinNetwork returns a network with one host per node and an extra host for plugins. It is new,
// unless the run shares its cluster with a run that has been launched.
func (k *deployments) joinNetwork(ctx context.Context, r Run) (*links, error) {
	l, shared := k.networks[r.cluster()]
	if l != nil && l.users > 0 {
		l.users++
		return l, nil
	}
	names := make([]string, r.Nodes+1)
	for i := range names {
		names[i] = fmt.Sprintf("%s-%d", selection.OnNetwork, i+1)
	}
	made, err := k.network(ctx, names)
	if err != nil {
		return nil, err
	}
	l = &links{Network: made, users: 1}
	if err := l.separate(ctx, r.latencies().Distance); err != nil {
		return nil, errors.Join(err, made.Close())
	}
	if shared {
		k.networks[r.cluster()] = l
	}
	return l, nil
}

// costOfDistance returns a warning with the latency overhead of the emulated network. The
// overhead is measured once per experiment.
func (e *execution) costOfDistance(ctx context.Context) (record.Warning, error) {
	if e.networkCost == nil {
		e.executor.Observer.Doing("measuring the overhead of the emulated network")
		cost, err := e.executor.NetworkCost(ctx)
		if err != nil {
			return record.Warning{}, err
		}
		e.networkCost = &cost
	}
	c := *e.networkCost
	added := max(c.Shaped.RoundTrip-2*c.Delay-c.Link.RoundTrip, 0)
	return warning.EmulatedNetwork.New(warning.Duration("base_ns", c.Link.RoundTrip), warning.Duration("overhead_ns", added)), nil
}

// hosts returns the hosts for the nodes. These are the emulated network's hosts if there
// is such a network, and otherwise the site's hosts.
func (d *deployment) hosts(at site) []host.Host {
	if d.links == nil {
		return at.hosts
	}
	return d.links.Hosts()[:d.links.load()]
}

// pluginHost returns the host that the plugin runs on.
func (d *deployment) pluginHost() host.Host {
	if d.links == nil {
		return host.This
	}
	return d.links.Hosts()[d.links.load()]
}
