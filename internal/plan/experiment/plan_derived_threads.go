package experiment

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// ownThreads returns the threads that a load sets in place of the spec's, or 0. Those of a pool are only a default.
func (s Spec) ownThreads(l *load.Load) int {
	if l.Pool > 0 && !s.choosesThreads() {
		return l.Pool
	}
	return l.GroupThreads()
}

func (s Spec) choosesThreads() bool {
	return s.Origins.Threads == Fixed || s.StatedThreads || !slices.Equal(s.Threads, Defaults().Threads)
}

// fitThreads returns the runs of one workload with the derived threads that the experiment needs.
func (s Spec) fitThreads(runs []PlannedRun) ([]PlannedRun, error) {
	// An existing cluster gets no failover, and its connections are scarce.
	if s.Sizing != nil && s.usesOnlyExistingClusters() {
		var err error
		runs, err = withThreadParam(runs, target.NoOutageParam, func(PlannedRun) string { return "true" })
		if err != nil {
			return nil, err
		}
	}
	return withThreadParam(runs, target.LimitParam, func(run PlannedRun) string {
		own, _ := run.Definition.Require(run.Params) // these parameters are already bound
		limit := target.LatencyLimit(slices.Concat(own, s.Require), target.ClientsOf(run.Load, run.Load.GroupThreads()+run.Load.Pool))
		if limit <= 0 {
			return ""
		}
		return limit.String()
	})
}

func (s Spec) usesOnlyExistingClusters() bool {
	for _, setup := range s.Setups {
		if slices.ContainsFunc(s.Stores, func(store string) bool { return len(setup.Endpoints[store]) == 0 }) {
			return false
		}
	}
	return true
}

// withThreadParam sets a parameter of the derived threads in each run that has a value for it. If that
// changes no thread count, the runs keep their parameters, and so stay comparable with other runs.
func withThreadParam(runs []PlannedRun, name string, valueOf func(PlannedRun) string) ([]PlannedRun, error) {
	fitted := slices.Clone(runs)
	changed := false
	for i, run := range runs {
		if !run.Load.Pooled() || run.Params[name] != "" {
			continue
		}
		params := maps.Clone(run.Params)
		params[name] = valueOf(run)
		if params[name] == "" {
			continue
		}
		var err error
		fitted[i].Load, fitted[i].Params, err = run.Definition.Bind(params)
		if err != nil {
			return nil, err
		}
		changed = changed || fitted[i].Load.GroupThreads() != run.Load.GroupThreads() || fitted[i].Load.Pool != run.Load.Pool
	}
	if !changed {
		return runs, nil
	}
	return fitted, nil
}

// WithSessionsOf returns the run with the sessions that a plugin opens for the workload's clients.
func (r PlannedRun) WithSessionsOf(plugin protocol.Description) PlannedRun {
	if r.Load.Clients == 0 {
		return r
	}
	fitted := *r.Load
	fitted.SerialSessions = fitted.SerialSessions || !plugin.Has(driver.CapabilityShare)
	r.Load = &fitted
	return r
}
