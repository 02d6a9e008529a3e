package launcher

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

// NodeHosts keeps a plugin process on each node host that has installed servers: see
// driver.ServerFinder. The processes are idle during a run.
type NodeHosts struct {
	// Hosts returns the hosts that some names stand for.
	Hosts func(ctx context.Context, names []string) ([]host.Host, error)

	mu        sync.Mutex
	residents map[residentKey]*resident
	running   bool
	prepared  map[string]preparation
	described map[string][]driver.Node
}

// residentKey holds the connection and not the host's name, so a host that reconnects gets a new process.
type residentKey struct {
	on         host.Host
	store, env string
}

// resident is a plugin on a node host.
type resident struct {
	sync.Mutex
	plugin *launch.Plugin // nil unless it runs
}

func (n *NodeHosts) resident(key residentKey) *resident {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.residents == nil {
		n.residents = map[residentKey]*resident{}
	}
	if n.residents[key] == nil {
		n.residents[key] = &resident{}
	}
	return n.residents[key]
}

// Close stops the plugins.
func (n *NodeHosts) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	var closing sync.WaitGroup
	for _, r := range n.residents {
		if r.plugin != nil {
			closing.Go(func() { r.plugin.Close() })
		}
	}
	closing.Wait()
	n.residents = nil
}

// askOn calls a store's plugin on a node host. It starts the plugin on first use and after a failure.
func (plugins Plugins) askOn(ctx context.Context, on host.Host, store string, env map[string]string, call func(*launch.Plugin) error) (err error) {
	r := plugins.NodeHosts.resident(residentKey{on, store, fmt.Sprintf("%q", env)})
	r.Lock()
	defer r.Unlock()
	if r.plugin == nil {
		r.plugin, err = plugins.startResident(ctx, on, store, env)
	}
	if err == nil {
		err = call(r.plugin)
	}
	if err == nil || IsRejection(err) {
		return err
	}
	if r.plugin != nil {
		r.plugin.Close()
		r.plugin = nil
	}
	return cmp.Or(on.CheckPorts(ctx), fmt.Errorf("host %s: %w", on.About().Name, err)) // a lost host explains the failure
}

// preparation is a plugin's answer to Prepare.
type preparation struct {
	guarantees driver.Guarantees
	ports      int
}

func (plugins Plugins) prepareOn(ctx context.Context, on host.Host, store string, setup driver.Setup) (p preparation, err error) {
	setup.OnNodeHost = true
	err = plugins.askOn(ctx, on, store, setup.Env, func(plugin *launch.Plugin) (err error) {
		p.guarantees, p.ports, err = plugin.Prepare(ctx, setup)
		return err
	})
	for i := range p.guarantees.Servers {
		p.guarantees.Servers[i].Host = on.About().Name
	}
	return p, err
}

// FindServers returns the programs that a setup needs on a node host, including the missing ones.
func (plugins Plugins) FindServers(ctx context.Context, on host.Host, store string, setup driver.Setup) ([]driver.InstalledServer, error) {
	p, err := plugins.prepareOn(ctx, on, store, setup)
	return p.guarantees.Servers, err
}

// EndPlanning must be called before nodes are deployed. Until then, the hosts are asked only once
// about each setup, because the checks repeat their questions for every run of a plan.
func (n *NodeHosts) EndPlanning() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.running = true
}

// remember returns the answer to a question, which it reuses during planning.
func remember[T any](n *NodeHosts, answers *map[string]T, question string, ask func() (T, error)) (T, error) {
	n.mu.Lock()
	answer, known := (*answers)[question]
	running := n.running
	n.mu.Unlock()
	if running {
		return ask()
	}
	if known {
		return answer, nil
	}
	answer, err := ask()
	if err != nil {
		return answer, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if *answers == nil {
		*answers = map[string]T{}
	}
	(*answers)[question] = answer
	return answer, nil
}
