package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// withLibraries moves the option `libraries` to [experiment.Setup.Libraries], unless it is a driver's own.
func (r Runner) withLibraries(ctx context.Context, spec experiment.Spec) (experiment.Spec, error) {
	spec.Setups = slices.Clone(spec.Setups)
	for i := range spec.Setups {
		setup := &spec.Setups[i]
		for _, store := range spec.Stores {
			values, given := setup.Options[store][experiment.LibraryOption]
			if !given {
				continue
			}
			plugin, err := r.describe(ctx, experiment.PlannedRun{Store: store, Env: setup.Env})
			if err != nil || experiment.LibraryOptionOf(plugin) {
				continue // the check of the plan reports or skips a plugin that cannot start
			}
			adapters, err := experiment.ParseLibraries(storename.Driver(store), values)
			if err != nil {
				return spec, rejectLibraries(store, err.Error())
			}
			others := maps.Clone(setup.Options[store])
			delete(others, experiment.LibraryOption)
			setup.Options = withEntry(setup.Options, store, others)
			setup.Libraries = withEntry(setup.Libraries, store, adapters)
		}
	}
	return spec, nil
}

// describe asks a plugin before there is a plan.
func (r Runner) describe(ctx context.Context, run experiment.PlannedRun) (protocol.Description, error) {
	plan := &experiment.Plan{Runs: []experiment.PlannedRun{run}}
	probe, err := r.newJob(plan, plan.Runs)
	if err != nil {
		return protocol.Description{}, err
	}
	return probe.describe(ctx, run)
}

// rejectLibraries returns a usage error. It is not an [experiment.Refused], because a suite would then skip the store.
func rejectLibraries(store, reason string) error {
	return usererr.Usagef("option %s.%s: %s", store, experiment.LibraryOption, reason)
}

// checkLibraryPlaces rejects libraries on an existing cluster or with remote load generators. It needs no plugin,
// so it can precede the first contact with a host or a cluster.
func checkLibraryPlaces(plan *experiment.Plan) error {
	isRemote := func(host string) bool { return host != experiment.Local }
	remote := slices.ContainsFunc(plan.Hosts, isRemote)
	for _, run := range plan.Runs {
		switch {
		case len(run.Libraries) == 0:
		case usesExistingCluster(run):
			return rejectLibraries(run.Store, "libraries meet a failover only on clusters that benchctl deploys: "+
				"omit the option or the endpoints")
		case remote:
			return rejectLibraries(run.Store, "adapters run only on this machine, but the load comes from "+
				"remote hosts or pods: omit the option, or generate the load here")
		}
	}
	return nil
}

// checkLibraries starts each adapter once. It follows the checks of the plugins, which omit the impossible failovers.
func (j *Job) checkLibraries(ctx context.Context) error {
	runs := moreslices.Filter(j.Runs, func(run experiment.PlannedRun) bool { return len(run.Libraries) > 0 })
	for _, run := range runs {
		reason := j.whyNoLibraries(j.Plan.Runs[run.Position]) // with its options resolved
		if reason != "" {
			return rejectLibraries(run.Store, reason)
		}
	}
	checked := map[[2]string]bool{}
	for _, run := range runs {
		for _, name := range run.Libraries {
			key := [2]string{pluginProcess(run), name}
			if checked[key] {
				continue
			}
			checked[key] = true
			err := checkAdapter(ctx, run, name)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err != nil {
				return rejectLibraries(run.Store, fmt.Sprintf("%s: %v", name, err))
			}
		}
	}
	return nil
}

// whyNoLibraries returns why a run's libraries cannot be measured, or "". A run without a failover, such as that
// of a single node, is accepted if another run measures them.
func (j *Job) whyNoLibraries(run experiment.PlannedRun) string {
	declared := j.declared[run.Deployment()]
	plugin := declared.plugin.Of(declared.guarantees)
	measures := func(other experiment.PlannedRun) bool {
		hasFailover := slices.ContainsFunc(other.Load.Phases, load.Phase.SizesFailover)
		return hasFailover && other.Nodes > 1 && other.Store == run.Store && slices.Equal(other.Libraries, run.Libraries)
	}
	switch {
	case !plugin.Has(driver.CapabilityLibraryClients):
		return fmt.Sprintf("plugin %s lacks the capability %s: omit the option, or use a newer plugin",
			plugin.Name, driver.CapabilityLibraryClients)
	case declared.guarantees.TLS:
		return "adapters cannot connect with TLS: omit the option, or measure them without TLS"
	case !slices.ContainsFunc(j.Plan.Runs, measures):
		return "no run has a failover that measures client libraries: omit the option, or run the latest " +
			"version of the suite sizing with 3 or more nodes"
	}
	return ""
}

// checkAdapter starts an adapter once, with the environment that it will inherit from the plugin.
func checkAdapter(ctx context.Context, run experiment.PlannedRun, name string) error {
	driverName := storename.Driver(run.Store)
	env := process.MakeEnv(run.Env, driver.HomeVariable(driverName))
	command, err := adapter.Command(ctx, driverName, name, env)
	if err != nil {
		return err
	}
	_, err = adapter.Check(ctx, command, env)
	return err
}
