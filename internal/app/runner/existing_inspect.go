package runner

import (
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

func usesExistingCluster(run experiment.PlannedRun) bool { return len(run.Endpoints) > 0 }

// prepareWithClusterSizes asks the existing clusters of a spec for their sizes, and prepares the spec with those sizes.
func (r Runner) prepareWithClusterSizes(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (*Job, error) {
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return nil, err
	}
	spec, err = spec.WithClusterSizes(func(store string, endpoints []string) int {
		i := slices.IndexFunc(plan.Runs, func(run experiment.PlannedRun) bool {
			return run.Store == store && slices.Equal(run.Endpoints, endpoints)
		})
		if i < 0 { // the store is excluded
			return 0
		}
		return probe.askClusterSize(ctx, plan.Runs[i])
	})
	if err != nil {
		return nil, usererr.MarkUsage(err)
	}
	return r.Prepare(ctx, spec)
}

// askClusterSize returns 0 on any failure, which the checks of the runs then report.
func (j *Job) askClusterSize(ctx context.Context, run experiment.PlannedRun) int {
	plugin, description, err := j.launchDescribed(ctx, run)
	if err != nil {
		return 0
	}
	defer func() { _ = plugin.Close() }() // no run used the plugin, so the error does not matter
	setup, err := j.Plan.SetupOf(description, run)
	if err != nil {
		return 0
	}
	return j.tryInspect(ctx, plugin, setup).Voters()
}

// prepareForExisting inspects the existing clusters of a spec that adapts its defaults, and prepares the spec that
// suits them.
func (r Runner) prepareForExisting(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (*Job, error) {
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return nil, err
	}
	var admitted []safety.Admission
	for _, store := range spec.Stores {
		runs := runsOf(combinationsOf(plan), store)
		if !slices.ContainsFunc(runs, usesExistingCluster) {
			continue
		}
		if err := probe.checkEndpoints(ctx, store, runs[0].Endpoints); err != nil {
			return nil, err
		}
		for _, run := range runs {
			a, err := probe.admitWithAnyReads(ctx, run)
			if err != nil {
				return nil, launcher.AsUsage(err)
			}
			admitted = append(admitted, a)
		}
	}
	r.inspected = true
	return r.Prepare(ctx, safety.AdaptToExisting(spec, admitted))
}

// admitWithAnyReads is like admit, for a run whose read mode is still to be chosen.
func (j *Job) admitWithAnyReads(ctx context.Context, run experiment.PlannedRun) (a safety.Admission, err error) {
	for _, reads := range driver.ReadConsistencies {
		run.Reads = reads
		a, err = j.admit(ctx, run)
		if !launcher.IsRejection(err) {
			break
		}
	}
	return a, err
}

// checkHazards rejects a plan before its first run if any run on an existing cluster lacks the consent to a hazard.
func (j *Job) checkHazards(ctx context.Context, plugin executor.Plugin, runs []experiment.PlannedRun) error {
	inspected := map[string]protocol.Inspection{}
	for _, run := range runs {
		run = j.Plan.Runs[run.Position] // with its options resolved
		if !usesExistingCluster(run) {
			continue
		}
		declared := j.declared[run.Deployment()]
		cluster, known := inspected[run.Deployment()]
		if !known {
			cluster = j.tryInspect(ctx, plugin, declared.setup)
			inspected[run.Deployment()] = cluster
		}
		if _, err := safety.CheckHazards(j.Plan, run, declared.plugin.Of(declared.guarantees), declared.setup, cluster); err != nil {
			return err
		}
	}
	return nil
}

// tryInspect returns an empty inspection on any failure. Each run is admitted again before it writes, and reports the failure then.
func (j *Job) tryInspect(ctx context.Context, plugin executor.Plugin, setup driver.Setup) protocol.Inspection {
	inspector, canInspect := plugin.Setups.(executor.Inspector)
	if !canInspect {
		return protocol.Inspection{}
	}
	from, err := j.loadHost(ctx)
	if err != nil || !slices.Contains(dialEndpoints(ctx, from, setup.Endpoints), nil) { // no endpoint answers, and a driver would wait
		return protocol.Inspection{}
	}
	found, err := inspector.Inspect(ctx, setup, false)
	if err != nil {
		return protocol.Inspection{}
	}
	return found
}

func clusterName(run experiment.PlannedRun) string {
	return run.Store + " " + strings.Join(run.Endpoints, " ")
}

// identifyClusters lets the plan find out which of its existing clusters are the same, before any of
// them gets a budget.
func (j *Job) identifyClusters(ctx context.Context) {
	named := map[string]experiment.PlannedRun{}
	for _, run := range j.Runs {
		if usesExistingCluster(run) {
			named[clusterName(run)] = j.Plan.Runs[run.Position] // with its options resolved
		}
	}
	if len(named) < 2 {
		return
	}
	for _, run := range named {
		_, _ = j.admit(ctx, run) // each run is admitted again before it writes, and reports a failure then
	}
}

// admit inspects a run's external cluster. Only the driver can check the protocol, the TLS
// settings and the credentials.
func (j *Job) admit(ctx context.Context, run experiment.PlannedRun) (a safety.Admission, err error) {
	plugin, description, err := j.launchDescribed(ctx, run)
	if err != nil {
		return a, err
	}
	defer func() { _ = plugin.Close() }() // no run used the plugin, so the error does not matter
	setup, err := j.Plan.DriverSetup(description, run)
	if err != nil {
		return a, err
	}
	return executor.Admit(ctx, j.Plan, run, description.Of(j.declared[run.Deployment()].guarantees), plugin, setup)
}
