package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// needsCoordinator reports whether there are several load generators.
func needsCoordinator(hosts []string) bool {
	if len(hosts) != 1 {
		return len(hosts) > 1
	}
	number, arePods := strings.CutPrefix(hosts[0], "kube:")
	number, _, _ = strings.Cut(number, ":")
	pods, _ := strconv.Atoi(number) // an invalid name is rejected when its hosts are reached
	return arePods && pods > 1
}

// checkDivided rejects a run whose threads cannot be divided among the load generators.
func (s Spec) checkDivided(r Run) error {
	if !needsCoordinator(s.Hosts) {
		return nil
	}
	if why := r.load.Undivided(); why != "" {
		return hint.With(hint.LocalLoad, errkind.Errorf(ErrHosts, "workload %s: %s", r.Workload, why))
	}
	return r.CheckGenerators(len(s.Hosts))
}

// CheckGenerators rejects a run that has fewer threads than load generators. The number of
// load generators, n, can exceed the number of host names in the plan, because several
// pods share one name.
func (r Run) CheckGenerators(n int) error {
	if r.Threads < n {
		return hint.With(hint.FewerHosts, errkind.Errorf(ErrHosts, "%s cannot be divided among %d load generators", count(r.Threads, "thread"), n))
	}
	return nil
}

// coordinated reports whether the deployment has several load generators.
func (d *deployment) coordinated() bool { return len(d.generators) > 1 }

// launchGenerators launches the load generators of a deployment, one on each host.
func (k *deployments) launchGenerators(ctx context.Context, d *deployment, r Run) error {
	for _, name := range k.terms.Hosts {
		if name == Local {
			if err := k.addHere(ctx, d, r); err != nil {
				return err
			}
			continue
		}
		hosts, err := k.hosts(ctx, []string{name})
		if err != nil {
			return err
		}
		names := uniqueHostNames(name, hosts)
		for i, on := range hosts {
			plugin, err := k.launcher.LaunchOn(ctx, on, r.Store, r.Env)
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
func (k *deployments) addHere(ctx context.Context, d *deployment, r Run) (err error) {
	g := loadGenerator{Plugin: d.plugin, host: Local, on: host.This, own: true}
	if slices.ContainsFunc(d.generators, func(other loadGenerator) bool { return other.own }) {
		g.own = false
		g.Plugin, err = k.launcher.Launch(ctx, r.Store, r.Env)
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
