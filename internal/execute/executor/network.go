package executor

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Network is an emulated network of hosts on this machine. *virtual.Network implements it.
type Network interface {
	Hosts() []host.Host
	Cut(ctx context.Context, directions ...network.Way) error
	Heal(ctx context.Context, directions ...network.Way) error
	Shape(ctx context.Context, s network.Shape, directions ...network.Way) error
	Close() error
}

// launchOnNetwork launches the plugin on the last host of the run's emulated network.
func (ds *deployments) launchOnNetwork(ctx context.Context, r experiment.PlannedRun) (_ *deployment, err error) {
	d := &deployment{}
	if d.links, err = ds.joinNetwork(ctx, r); err != nil {
		return nil, &runFault{err}
	}
	if d.plugin, err = ds.launcher.LaunchOn(ctx, d.pluginHost(), r.Store, r.Env); err != nil {
		return nil, &runFault{errors.Join(err, d.links.leave())}
	}
	return d, nil
}

// joinNetwork returns a network with one host per node and an extra host for plugins. It is new,
// unless the run shares its cluster with a run that has been launched.
func (ds *deployments) joinNetwork(ctx context.Context, r experiment.PlannedRun) (*links, error) {
	l, shared := ds.networks[r.Cluster()]
	if l != nil && l.users > 0 {
		l.users++
		return l, nil
	}
	names := make([]string, r.Nodes+1)
	for i := range names {
		names[i] = fmt.Sprintf("%s-%d", selection.OnNetwork, i+1)
	}
	made, err := ds.network(ctx, names)
	if err != nil {
		return nil, err
	}
	l = &links{Network: made, users: 1}
	if err := l.separate(ctx, r.Latencies().Distance); err != nil {
		return nil, errors.Join(err, made.Close())
	}
	if shared {
		ds.networks[r.Cluster()] = l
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
	overhead := max(c.Shaped.RoundTrip-2*c.Delay-c.Link.RoundTrip, 0)
	return warning.EmulatedNetwork.New(warning.Duration("base_ns", c.Link.RoundTrip), warning.Duration("overhead_ns", overhead)), nil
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
