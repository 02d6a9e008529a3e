package executor

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// fitWarmUp adapts the warm-up of a prepared run to its plugin and its cluster. An external cluster is assumed to be warm.
func (p *prepared) fitWarmUp(d *deployment) error {
	if !p.run.Load.WarmsUpUntilSteady() && !p.run.WarmsUpCluster() {
		return nil
	}
	p.run.Load = p.run.FitWarmUps(p.description.Of(p.guarantees), p.deployed() && d.firstWarmUp(p.run.Workload))
	return p.run.CheckFeatures(p.description)
}

// firstWarmUp records that the named workload warms up the cluster, and reports whether it does so for the first time.
func (d *deployment) firstWarmUp(name string) bool {
	first := !slices.Contains(d.warmUps, name)
	if first {
		d.warmUps = append(d.warmUps, name)
	}
	return first
}

// isJITCompiled reports whether the run deploys a store whose driver asks for a warm-up.
func (p *prepared) isJITCompiled() bool {
	return p.deployed() && p.description.MinWarmUp != driver.WarmUp{}
}

// warnIfCold warns if a run measures a JIT-compiled store without the warm-up that its driver asks for. On a
// reused cluster, the earlier runs count as warm-up.
func (p *prepared) warnIfCold(plan *experiment.Plan, d *deployment) {
	if !p.isJITCompiled() {
		return
	}
	least := p.description.MinWarmUp
	if !p.run.WarmsUpCluster() && plan.NeedsWarmStores() && d.history.LeavesCold(p.run.Load, p.run.Threads, least) {
		p.warn(experiment.ColdStartWarning(p.run.Store, least))
	}
	d.history = d.history.With(p.run.Load.WithMinimumWarmUp(least.Time, least.Ops))
}

// warmedUp shows the outcome of an automatic warm-up, and warns if it did not reach steady
// state.
func (s *sink) warmedUp(i driver.Incident) {
	if s.side != nil && (i.Kind == record.WarmUpSteady || i.Kind == record.WarmUpNoRise) {
		s.side.warm.Store(true)
	}
	switch i.Kind {
	case record.ClusterWarmUp:
		showDetail(s.observer, fmt.Sprintf("%s: at full speed: %s", s.run, i.Detail))
	case record.WarmUpSteady:
		showDetail(s.observer, fmt.Sprintf("%s: steady %s", s.run, i.Detail))
	case record.WarmUpNoRise:
		showDetail(s.observer, fmt.Sprintf("%s: warm-up ended %s", s.run, i.Detail))
	case record.WarmUpNotSteady:
		showDetail(s.observer, fmt.Sprintf("%s: not steady %s", s.run, i.Detail))
		s.warn(warning.WarmUpNotSteady.New(warning.Detail(i.Detail)))
	}
}
