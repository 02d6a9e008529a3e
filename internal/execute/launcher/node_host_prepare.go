package launcher

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// AsksNodeHosts reports whether the plugins on the node hosts prepare and provision a setup.
func AsksNodeHosts(description protocol.Description, setup driver.Setup) bool {
	namesProgram := func(o driver.Option) bool { return o.Type == driver.Program && setup.Option(o.Name) != "" }
	bundled := description.StoreVersion != "" && !slices.ContainsFunc(description.Options, namesProgram)
	return description.FindsServers && setup.RemoteNodes() && !bundled
}

// delegator is a plugin that passes the questions about installed servers to the node hosts.
type delegator struct {
	*launch.Plugin
	plugins Plugins
}

func (d delegator) delegates(ctx context.Context, setup driver.Setup) (description protocol.Description, ok bool, err error) {
	if d.plugins.NodeHosts == nil || !setup.RemoteNodes() {
		return description, false, nil
	}
	description, err = d.Describe(ctx)
	return description, AsksNodeHosts(description, setup), err
}

// Prepare returns the guarantees on which all node hosts agree, with the servers of each host.
func (d delegator) Prepare(ctx context.Context, setup driver.Setup) (driver.Guarantees, int, error) {
	description, ok, err := d.delegates(ctx, setup)
	if err != nil {
		return driver.Guarantees{}, 0, err
	}
	if !ok {
		return d.Plugin.Prepare(ctx, setup)
	}
	n := d.plugins.NodeHosts
	p, err := remember(n, &n.prepared, question(description, setup), func() (preparation, error) {
		answers, err := askEach(ctx, n, setup, func(on host.Host) (preparation, error) {
			return d.plugins.prepareOn(ctx, on, description.Name, setup)
		})
		if err != nil {
			return preparation{}, err
		}
		return merge(description.Name, answers)
	})
	p.guarantees.WatchCoalesces = p.guarantees.WatchCoalesces || description.WatchCoalesces
	return p.guarantees, p.ports, err
}

func merge(store string, answers []preparation) (preparation, error) {
	merged := answers[0]
	merged.guarantees.Servers = nil
	for _, answer := range answers {
		for _, server := range answer.guarantees.Servers {
			if server.Missing != "" {
				return merged, &experiment.Refused{Reason: fmt.Sprintf("host %s: %s", server.Host, server.Missing)}
			}
			merged.guarantees.Servers = append(merged.guarantees.Servers, server)
		}
		if answer.ports != merged.ports || answer.guarantees.Promise() != merged.guarantees.Promise() {
			reason := fmt.Sprintf("the guarantees or ports of %s differ between the node hosts: install the same version on each", store)
			return merged, &experiment.Refused{Reason: reason}
		}
	}
	return merged, nil
}

// Provision describes each node as the plugin on its host does.
func (d delegator) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	description, ok, err := d.delegates(ctx, setup)
	if err != nil {
		return nil, err
	}
	if !ok {
		return d.Plugin.Provision(ctx, setup, places)
	}
	setup.OnNodeHost = true
	n := d.plugins.NodeHosts
	nodes, err := remember(n, &n.described, question(description, setup), func() ([]driver.Node, error) {
		answers, err := askEach(ctx, n, setup, func(on host.Host) (nodes []driver.Node, err error) {
			err = d.plugins.askOn(ctx, on, description.Name, setup.Env, func(plugin *launch.Plugin) (err error) {
				nodes, err = plugin.Provision(ctx, setup, places)
				return err
			})
			return nodes, err
		})
		if err != nil {
			return nil, err
		}
		nodes := make([]driver.Node, setup.Nodes)
		for i := range nodes {
			nodes[i] = answers[i%len(answers)][i] // nodes are assigned round-robin
		}
		return nodes, nil
	})
	return slices.Clone(nodes), err
}

// question identifies a setup during planning.
func question(description protocol.Description, setup driver.Setup) string {
	setup.Secret = ""
	return fmt.Sprintf("%s %#v", description.Name, setup)
}

// askEach concurrently asks each host that gets one of a setup's nodes.
func askEach[T any](ctx context.Context, n *NodeHosts, setup driver.Setup, ask func(host.Host) (T, error)) ([]T, error) {
	hosts, err := n.Hosts(ctx, setup.NodeHosts[:min(len(setup.NodeHosts), setup.Nodes)])
	if err != nil {
		return nil, err
	}
	hosts = hosts[:min(len(hosts), setup.Nodes)] // one name may stand for several hosts
	answers := make([]T, len(hosts))
	errs := make([]error, len(hosts))
	var asking sync.WaitGroup
	for i, on := range hosts {
		asking.Go(func() { answers[i], errs[i] = ask(on) })
	}
	asking.Wait()
	return answers, cmp.Or(errs...)
}
