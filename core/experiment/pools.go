package experiment

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/internal/target"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/internal/warning"
)

// withLatencyLimit returns the runs of one workload with the threads that their latency targets
// need. If that adds no thread, they keep their parameters, and so stay comparable with other runs.
func withLatencyLimit(runs []Run, require []string) ([]Run, error) {
	limited := slices.Clone(runs)
	changed := false
	for i, run := range runs {
		if !run.load.Pooled() || run.Params[target.LimitParam] != "" {
			continue
		}
		own, err := run.definition.Require(run.Params)
		if err != nil {
			return nil, err
		}
		limit := target.LatencyLimit(slices.Concat(own, require), target.ClientsOf(run.load, run.load.GroupThreads()))
		if limit <= 0 {
			continue
		}
		params := maps.Clone(run.Params)
		params[target.LimitParam] = limit.String()
		limited[i].load, limited[i].Params, err = run.definition.Bind(params)
		if err != nil {
			return nil, err
		}
		changed = changed || limited[i].load.GroupThreads() != run.load.GroupThreads()
	}
	if !changed {
		return runs, nil
	}
	return limited, nil
}

// WithSessionsOf returns the run with the sessions that a plugin opens for the workload's clients.
func (r Run) WithSessionsOf(plugin protocol.Description) Run {
	if r.load.Clients == 0 {
		return r
	}
	fitted := *r.load
	fitted.SerialSessions = fitted.SerialSessions || !plugin.Has(driver.CapabilityShare)
	if !slices.Contains(plugin.LoadFeatures, load.FeaturePools) {
		fitted.Clients = 0
	}
	r.load = &fitted
	return r
}

// fitSessions adapts a prepared run to its plugin, and warns if the plugin has no pools.
func (p *prepared) fitSessions() {
	l := p.run.load
	if (l.Pooled() || l.Clients > 0) && !slices.Contains(p.description.LoadFeatures, load.FeaturePools) {
		p.warn(warning.PerThreadArrivals.New(warning.String("plugin", p.run.Store)))
	}
	p.run = p.run.WithSessionsOf(p.description.Of(p.guarantees))
}
