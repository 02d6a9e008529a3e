package runner

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/internal/values/target"
)

// UnmeasuredTarget returns an error if a target cannot be judged, because a plugin is too old for a
// phase that the target applies to. The job can still be executed, without that phase.
func (j *Job) UnmeasuredTarget() error { return j.unmeasured }

// omitPhases is [experiment.Run.OmitPhases], and records a target that the plugin's age leaves unmeasured.
func (j *Job) omitPhases(
	ctx context.Context, run experiment.Run, plugin protocol.Description, nodes experiment.Provisioner, setup driver.Setup, ports int,
) (experiment.Run, error) {
	reduced, err := run.OmitPhases(ctx, plugin, nodes, setup, ports)
	if err != nil || len(reduced.Omitted()) == len(run.Omitted()) || slices.Contains(plugin.LoadFeatures, load.FeatureFailover) {
		return reduced, err
	}
	rebuilt := plugin
	rebuilt.LoadFeatures = append(slices.Clip(plugin.LoadFeatures), load.FeatureFailover)
	possible, err := run.OmitPhases(ctx, rebuilt, nodes, setup, ports)
	if err != nil {
		return reduced, err
	}
	isOmitted := func(c target.Clients) bool {
		return !slices.ContainsFunc(reduced.Load().Phases, func(p load.Phase) bool { return p.Name == c.Phase })
	}
	own, _ := run.Definition().Require(run.Params) // these parameters are already bound
	for _, text := range slices.Concat(j.Plan.Require, own) {
		parsed, err := target.Parse(text)
		if err != nil {
			return reduced, err
		}
		scope, err := parsed.Resolve(target.ClientsOf(possible.Load(), run.Threads))
		if err == nil && slices.ContainsFunc(scope.Clients, isOmitted) {
			j.unmeasured = fmt.Errorf("plugin %s is too old to measure the target %s: rebuild it with the current SDK", run.Store, text)
		}
	}
	return reduced, nil
}
