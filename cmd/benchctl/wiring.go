package main

import (
	"context"

	"github.com/hashicorp/go-hclog"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/record"
)

// plugins finds and launches plugins.
type plugins struct {
	search launch.Search
	log    hclog.Logger
	locked launch.Lock // nil allows any plugin
}

// launch starts a plugin on a host, or on this machine if the host is nil.
func (l plugins) launch(ctx context.Context, on host.Host, store string, env map[string]string) (*launch.Plugin, error) {
	path, err := l.search.Find(store)
	if err != nil {
		return nil, err
	}
	options := launch.Options{Log: l.log, Env: env, Host: on}
	if l.locked != nil {
		options.Admit = func(sha256 string) error { return l.locked.Check(store, sha256) }
	}
	return launch.Launch(ctx, store, path, options)
}

// Launch launches a plugin for an experiment.
func (l plugins) Launch(ctx context.Context, store string, env map[string]string) (experiment.Plugin, error) {
	return l.LaunchOn(ctx, nil, store, env)
}

// LaunchOn is like Launch, but starts the plugin on the given host.
func (l plugins) LaunchOn(ctx context.Context, on host.Host, store string, env map[string]string) (experiment.Plugin, error) {
	p, err := l.launch(ctx, on, store, env)
	if err != nil {
		return experiment.Plugin{}, err
	}
	return experiment.Plugin{
		Identity: experiment.Identity{Path: p.Path(), SHA256: p.SHA256(), PIDs: p.PIDs()},
		Setups:   p, Nodes: p, Loads: p, Own: p.Own(), Close: p.Close,
	}, nil
}

// keeper adapts an archive to the interface that package experiment needs.
type keeper struct{ *archive.Archive }

func (k keeper) BeginRun(ctx context.Context, r record.Run, phases []record.Phase) (experiment.RunWriter, error) {
	w, err := k.Archive.BeginRun(ctx, r, phases)
	if err != nil {
		return nil, err
	}
	return w, nil
}
