package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/network"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/warning"
)

// Network is hosts of this machine with the links between them, as *virtual.Network is.
type Network interface {
	Hosts() []host.Host
	Cut(ctx context.Context, ways ...network.Way) error
	Heal(ctx context.Context, ways ...network.Way) error
	Shape(ctx context.Context, s network.Shape, ways ...network.Way) error
	Close() error
}

// Networked reports whether the run's nodes, and its load generator, live on hosts of a
// network on this machine, each on one of its own.
func (r Run) Networked() bool { return slices.Contains(r.NodeHosts, selection.OnNetwork) }

// Here reports whether the run's nodes live on this machine, if they are ours to start.
func (r Run) Here() bool { return len(r.NodeHosts) == 0 || r.Networked() }

// onNetwork returns the run with its nodes on a network, if something asks for one and nothing
// else is said of where they live.
func (r Run) onNetwork() Run {
	if asks := r.Distance != "" || r.load.NeedsNetwork(); asks && len(r.NodeHosts)+len(r.Endpoints) == 0 {
		r.NodeHosts = []string{selection.OnNetwork}
	}
	return r
}

// ErrNetwork is the kind of error of a setup that can have no network on this machine.
var ErrNetwork = errors.New("no network for the nodes")

// checkNetwork refuses a setup whose nodes are to be partly on a network, or at a distance
// elsewhere.
func (s Setup) checkNetwork() error {
	networked := slices.Contains(s.NodeHosts, selection.OnNetwork)
	switch {
	case networked && len(s.NodeHosts) > 1:
		return errkind.Errorf(ErrNetwork, "%s gives each node a host of its own: name no others beside it", selection.OnNetwork)
	case len(s.Distance) > 0 && len(s.NodeHosts) > 0 && !networked:
		return errkind.Errorf(ErrNetwork, "the distance between nodes on %s is what it is: let them live on %s, or take the distance away", s.NodeHosts[0], selection.OnNetwork)
	case len(s.Distance) > 0 && len(s.Endpoints) > 0:
		return errkind.Errorf(ErrNetwork, "the distance between nodes that run already is what it is: take the endpoints away, or the distance")
	case (networked || len(s.Distance) > 0) && slices.Max(s.Nodes) >= network.Most:
		return errkind.Errorf(ErrNetwork, "a network on this machine has a host for the load and at most %d for nodes, not %d: take fewer nodes, or their hosts away", network.Most-1, slices.Max(s.Nodes))
	}
	for _, distance := range s.Distance {
		if distance < 0 {
			return errkind.Errorf(ErrNetwork, "a distance of %v is less than none", distance)
		}
	}
	return nil
}

// launchOnNetwork makes a network with a host for each node, in their order, and one for the
// plugin, which reaches the nodes from there.
func (k *deployments) launchOnNetwork(ctx context.Context, r Run) (*deployment, error) {
	names := make([]string, r.Nodes+1)
	for i := range names {
		names[i] = fmt.Sprintf("%s-%d", selection.OnNetwork, i+1)
	}
	made, err := k.network(ctx, names)
	if err != nil {
		return nil, &runFault{err}
	}
	d := &deployment{links: &links{Network: made}}
	if r.Distance != "" {
		if d.links.distance, err = time.ParseDuration(r.Distance); err == nil {
			err = d.links.separate(ctx)
		}
	}
	if err != nil {
		return nil, &runFault{errors.Join(err, made.Close())}
	}
	if d.plugin, err = k.launcher.LaunchOn(ctx, d.pluginHost(), r.Store, r.Env); err != nil {
		return nil, &runFault{errors.Join(err, made.Close())}
	}
	return d, nil
}

// costOfDistance says what the network adds to a distance by itself. It is measured once.
func (e *execution) costOfDistance(ctx context.Context) (record.Warning, error) {
	if e.networkCost == nil {
		e.executor.Observer.Doing("measuring what a network costs")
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

// hosts returns what the nodes are to live on: those of a site, or of the deployment's own
// network.
func (d *deployment) hosts(at site) []host.Host {
	if d.links == nil {
		return at.hosts
	}
	return d.links.Hosts()[:d.links.load()]
}

// pluginHost is where the plugin runs.
func (d *deployment) pluginHost() host.Host {
	if d.links == nil {
		return host.This
	}
	return d.links.Hosts()[d.links.load()]
}
