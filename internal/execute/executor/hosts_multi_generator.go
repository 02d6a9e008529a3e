package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// coordinated reports whether the deployment has several load generators.
func (d *deployment) coordinated() bool { return len(d.generators) > 1 }

// launchGenerators launches the load generators of a deployment, one on each host.
func (ds *deployments) launchGenerators(ctx context.Context, d *deployment, r experiment.PlannedRun) error {
	for _, name := range ds.terms.Hosts {
		if name == experiment.Local {
			if err := ds.addHere(ctx, d, r); err != nil {
				return err
			}
			continue
		}
		hosts, err := ds.hosts(ctx, []string{name})
		if err != nil {
			return err
		}
		names := uniqueHostNames(name, hosts)
		for i, on := range hosts {
			plugin, err := ds.launcher.LaunchOn(ctx, on, r.Store, r.Env)
			if err != nil {
				return err
			}
			d.generators = append(d.generators, loadGenerator{Plugin: plugin, host: names[i], on: on})
		}
	}
	return nil
}

// uniqueHostNames gives each host a unique name when one name expands to several, as with pods.
func uniqueHostNames(name string, hosts []host.Host) []string {
	if len(hosts) == 1 {
		return []string{name}
	}
	var names []string
	for i := range hosts {
		names = append(names, fmt.Sprintf("%s/%d", name, i+1))
	}
	return names
}

// addHere adds a load generator on this machine. The first local load generator is the
// deployment's main plugin.
func (ds *deployments) addHere(ctx context.Context, d *deployment, r experiment.PlannedRun) (err error) {
	g := loadGenerator{Plugin: d.plugin, host: experiment.Local, on: host.This, own: true}
	if slices.ContainsFunc(d.generators, func(other loadGenerator) bool { return other.own }) {
		g.own = false
		g.Plugin, err = ds.launcher.Launch(ctx, r.Store, r.Env)
		if err != nil {
			return err
		}
	}
	d.generators = append(d.generators, g)
	return nil
}

// closeGenerators stops all load generators except the deployment's main plugin.
func (d *deployment) closeGenerators() error {
	var errs []error
	for _, g := range d.generators {
		if !g.own {
			errs = append(errs, g.Close())
		}
	}
	return errors.Join(errs...)
}
