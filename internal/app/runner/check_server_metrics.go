package runner

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// metricsProvider is a plugin that declares server metrics.
type metricsProvider interface {
	ServerMetrics(ctx context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error)
}

// checkServerMetrics rejects a threshold or a target on a server metric that a run cannot have.
func (j *Job) checkServerMetrics(ctx context.Context) error {
	criteria, err := results.CriteriaOf(j.Plan.Gate)
	if err != nil {
		return usererr.MarkUsage(err)
	}
	return j.CheckServerMetrics(ctx, func(r experiment.PlannedRun) []string {
		var thresholds []comparison.Threshold
		if g := j.Plan.Gate; g != nil && (r.Setup == g.Baseline || r.Setup == g.Candidate) {
			thresholds = criteria.ByWorkload[r.Workload]
		}
		own, _ := r.Definition.Require(r.Params) // the plan has already bound these parameters
		return comparison.ServerMetricsIn(thresholds, slices.Concat(j.Plan.Require, own))
	})
}

// CheckServerMetrics rejects a server metric that a run cannot have, because its driver does not
// declare it or collection is off. `wanted` returns the names of the metrics that a run needs.
func (j *Job) CheckServerMetrics(ctx context.Context, wanted func(experiment.PlannedRun) []string) error {
	checked := map[[2]string]bool{} // by store and metric
	for _, run := range j.Plan.Runs {
		declared, prepared := j.declared[run.Deployment()]
		if isRepetition(run) || !prepared {
			continue
		}
		var names []string
		for _, name := range wanted(run) {
			switch key := [2]string{run.Store, name}; {
			case comparison.CheckServerMetric(name, nil) == nil: // without curated metrics, only a name that is no server metric passes
			case declared.setup.NoServerMetrics:
				return usererr.Usagef("%s cannot be judged, because the collection of server metrics is turned off", name)
			case !checked[key]:
				checked[key] = true
				names = append(names, name)
			}
		}
		if len(names) == 0 {
			continue
		}
		curated, err := j.curatedMetrics(ctx, run, declared.setup)
		if err != nil {
			j.runner.warn(fmt.Sprintf("cannot check whether %s has the server metric %s: %v", run.Store, names[0], err))
			continue
		}
		for _, name := range names {
			if err := comparison.CheckServerMetric(name, curated); err != nil {
				return usererr.MarkUsage(&experiment.Refused{Reason: fmt.Sprintf("%s has %v", run.Store, err)})
			}
		}
	}
	return nil
}

// curatedMetrics asks a store's driver for its curated metrics, before any node exists.
func (j *Job) curatedMetrics(ctx context.Context, run experiment.PlannedRun, setup driver.Setup) (curated []record.ServerMetric, err error) {
	plugin, description, err := j.launchDescribed(ctx, run)
	if err != nil {
		return nil, err
	}
	defer func() { _ = plugin.Close() }() // no run used the plugin, so the error does not matter
	provider, provides := plugin.Setups.(metricsProvider)
	if !provides || !description.ServerMetrics {
		return nil, nil
	}
	declared, err := provider.ServerMetrics(ctx, setup, nil)
	for _, m := range declared.Curated {
		curated = append(curated, record.ServerMetric{Name: m.Name, Kind: record.MetricKind(m.Kind), Unit: m.Unit, Topic: m.Topic, Label: m.Label})
	}
	return curated, err
}
