// Package launcher starts plugins for experiments and for the commands that query them.
package launcher

import (
	"context"
	"errors"

	"github.com/hashicorp/go-hclog"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Plugins finds and launches plugins.
type Plugins struct {
	Search launch.Search
	Log    hclog.Logger // may be nil
	// NodeHosts answers for setups with installed servers on remote hosts. It may be nil.
	NodeHosts *NodeHosts
	locked    launch.Lock // nil allows any plugin
}

// Start starts a plugin on a host, or on this machine if the host is nil.
func (plugins Plugins) Start(ctx context.Context, on host.Host, store string, env map[string]string) (*launch.Plugin, error) {
	store = storename.Driver(store)
	path, err := plugins.FindOn(on, store)
	if err != nil {
		return nil, err
	}
	options := launch.Options{Log: plugins.Log, Env: env, Host: on}
	options.Admit = func(sha256 string) error { return plugins.admit(path, sha256) }
	return launch.Launch(ctx, store, path, options)
}

// Launch launches a plugin for an experiment.
func (plugins Plugins) Launch(ctx context.Context, store string, env map[string]string) (executor.Plugin, error) {
	return plugins.LaunchOn(ctx, nil, store, env)
}

// LaunchOn is like Launch, but starts the plugin on the given host.
func (plugins Plugins) LaunchOn(ctx context.Context, on host.Host, store string, env map[string]string) (executor.Plugin, error) {
	store = storename.Driver(store)
	if model := ModelOf(ctx); model != nil {
		return model.Launch(store), nil
	}
	p, err := plugins.Start(ctx, on, store, env)
	if err != nil {
		return executor.Plugin{}, err
	}
	return executor.Plugin{
		Identity: executor.Identity{Path: p.Path(), SHA256: p.SHA256(), PIDs: p.PIDs()},
		Setups:   delegator{p, plugins}, Nodes: provisioner{delegator{p, plugins}}, Loads: p, Own: plugins.nodeProgram(p, store), Close: p.Close,
	}, nil
}

type provisioner struct{ delegator }

var _ executor.StoreOpener = provisioner{}

// OpenOnce opens the store and closes it again.
func (p provisioner) OpenOnce(ctx context.Context, setup driver.Setup) error {
	store, err := p.Open(ctx, setup)
	if err != nil {
		return err
	}
	defer store.HangUp()
	return store.Close()
}

// Lock restricts plugins to those in the working directory's lock file. It fails early if
// the plugin of any given store is not allowed.
func (plugins *Plugins) Lock(stores []string) error {
	lock, err := launch.ReadLock(launch.LockFile)
	if errors.Is(err, launch.ErrNoLock) {
		return usererr.Usagef("%v in this directory: create it with `benchctl plugin lock`", err)
	}
	if err != nil {
		return err
	}
	for _, store := range stores {
		store = storename.Driver(store)
		path, err := plugins.Search.Find(store)
		if err != nil {
			return err
		}
		sum, err := launch.Sum(path)
		if err != nil {
			return err
		}
		if err := lock.Check(store, sum); err != nil {
			return err
		}
	}
	plugins.locked = lock
	return nil
}

// AsUsage converts a rejection by a plugin or by the plan into a usage error.
func AsUsage(err error) error {
	if IsRejection(err) {
		return usererr.MarkUsage(err)
	}
	return err
}

// IsRejection reports whether a plugin or the plan rejected a run.
func IsRejection(err error) bool {
	_, byPlugin := errors.AsType[*client.Refused](err)
	_, byPlan := errors.AsType[*experiment.Refused](err)
	return byPlugin || byPlan
}
