package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
)

// declaration is a plugin's answer for one setup.
type declaration struct {
	plugin     protocol.Description
	setup      driver.Setup
	guarantees driver.Guarantees
	ports      int
}

// byPluginProcess groups runs so that one plugin process can serve each group.
func byPluginProcess(runs []experiment.PlannedRun) map[string][]experiment.PlannedRun {
	groups := map[string][]experiment.PlannedRun{}
	for _, run := range runs {
		process := pluginProcess(run)
		groups[process] = append(groups[process], run)
	}
	return groups
}

func pluginProcess(run experiment.PlannedRun) string { return fmt.Sprintf("%q %q", run.Store, run.Env) }

// launchDescribed is like launch, and also returns the plugin's description.
func (j *Job) launchDescribed(ctx context.Context, run experiment.PlannedRun) (executor.Plugin, protocol.Description, error) {
	plugin, err := j.launch(ctx, run)
	if err != nil {
		return plugin, protocol.Description{}, err
	}
	description, err := plugin.Setups.Describe(ctx)
	if err != nil {
		_ = plugin.Close() // the first error is the one that matters
	}
	return plugin, description, err
}

func (j *Job) describe(ctx context.Context, run experiment.PlannedRun) (protocol.Description, error) {
	plugin, description, err := j.launchDescribed(ctx, run)
	if err == nil {
		_ = plugin.Close() // no run used the plugin, so the error does not matter
	}
	return description, err
}

// checkPairing rejects paired runs of a plugin that does not serve them, which the protocol allows.
func (j *Job) checkPairing(ctx context.Context, plugin executor.Plugin, runs []experiment.PlannedRun) error {
	remote, ok := plugin.Loads.(*launch.Plugin)
	if ok && slices.ContainsFunc(runs, j.Plan.IsPaired) && remote.LacksPairing(ctx) {
		return experiment.RefusePairing("plugin " + runs[0].Store + " does not support paired runs")
	}
	return nil
}

func (j *Job) checkPlugin(ctx context.Context, runs []experiment.PlannedRun) error {
	store := runs[0].Store
	plugin, err := j.launch(ctx, runs[0])
	if err != nil {
		return err
	}
	defer func() { _ = plugin.Close() }() // no run used the plugin, so the error does not matter
	warning, err := j.checkResumedPlugin(ctx, store, plugin.Identity)
	if err != nil {
		return err
	}
	if warning != "" {
		j.runner.warn(warning)
	}
	description, err := plugin.Setups.Describe(ctx)
	if err != nil {
		return err
	}
	if err := j.Plan.ResolveOptions(description); err != nil {
		return err
	}
	err = j.checkPairing(ctx, plugin, runs)
	if err != nil {
		return err
	}
	j.Plan.NotePlugin(description)
	j.minWarmUps = withEntry(j.minWarmUps, store, description.MinWarmUp)
	admitted := map[int]safety.Admission{}
	sides := j.Plan.Sides()
	here := readCapacity(executor.DataHere(j.Plan))
	warned := false
	var heapWarnings []string
	for _, run := range runs {
		run = j.Plan.Runs[run.Position] // with its options resolved
		deploysHere := !usesExistingCluster(run) && run.Here() && description.Has(driver.CapabilityProvision)
		j.deploys = j.deploys || deploysHere
		setup, err := j.Plan.DriverSetup(description, run)
		if err != nil {
			return err
		}
		declared, asked := j.declared[run.Deployment()]
		if !asked {
			declared.plugin = description
			declared.setup = setup
			declared.guarantees, declared.ports, err = plugin.Setups.Prepare(ctx, setup)
			if err != nil {
				return err
			}
			j.declared[run.Deployment()] = declared
		}
		run, err = executor.OmitPhases(ctx, run, description, plugin.Nodes, setup, declared.ports)
		if err != nil {
			return err
		}
		j.Plan.Runs[run.Position] = run
		j.declared[run.Deployment()] = declared
		if j.Plan.NeedsConsent(run) {
			side := sides[run.Position]
			if _, asked := admitted[side]; !asked {
				admitted[side], err = executor.Admit(ctx, j.Plan, run, description, plugin, setup)
				if err != nil {
					return err
				}
			}
			run = admitted[side].Run
		}
		if err := run.CheckGuarantees(description, declared.guarantees); err != nil {
			return err
		}
		if err := executor.CheckFeatures(ctx, j.Plan, run, description, plugin.Nodes, setup, declared.ports); err != nil {
			return err
		}
		if err := executor.CheckFaults(ctx, run, description, plugin.Nodes, setup, declared.ports); err != nil {
			return err
		}
		if err := executor.CheckReach(j.Plan, run, declared.guarantees); err != nil {
			return err
		}
		heapAboveLimit := checkHeapLimit(run.Store, setup, declared.guarantees.Heap)
		if heapAboveLimit != "" && !slices.Contains(heapWarnings, heapAboveLimit) {
			heapWarnings = append(heapWarnings, heapAboveLimit)
			j.runner.warn(heapAboveLimit)
		}
		if j.Plan.Capacity != nil {
			continue // this machine's limits are checked before each step
		}
		if err := here.checkGenerator(j.Plan.Hosts, run); err != nil {
			return err
		}
		withSessions := run.WithSessionsOf(description.Of(declared.guarantees))
		if err := j.Plan.CheckOpenFiles(withSessions, description.Has(driver.CapabilityProvision), declared.guarantees); err != nil {
			return err
		}
		tight, err := here.checkData(run, description.Has(driver.CapabilityProvision), declared.guarantees)
		if err != nil {
			return err
		}
		smallHeap, err := checkHeap(run, declared.guarantees.Heap)
		if err != nil {
			return err
		}
		tight = cmp.Or(tight, smallHeap)
		if tight != "" && !warned {
			warned = true
			j.runner.warn(tight)
		}
	}
	return j.checkHazards(ctx, plugin, runs)
}
