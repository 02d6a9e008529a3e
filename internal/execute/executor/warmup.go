package executor

import (
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// fitWarmUp adapts the automatic warm-up of a prepared run to its plugin and its cluster.
func (p *prepared) fitWarmUp(d *deployment) {
	l := p.run.Load
	if !l.WarmsUpUntilSteady() {
		return
	}
	// An external cluster is assumed to be warm. So is a reused cluster that has already
	// warmed up with this workload.
	var least driver.WarmUp
	if p.deployed() && !d.warmed[p.run.Workload] {
		least = p.description.MinWarmUp
	}
	l = p.run.WithTypicalWarmUp(l.WithMinimumWarmUp(least.Time, least.Ops), p.description)
	switch {
	case p.run.WarmUpFactor > 0:
		l = p.run.WithFocusedWarmUps(least)
	case p.run.BriefWarmUp:
		l = experiment.WithBriefWarmUp(l, p.run.Load)
	}
	if d.warmed == nil {
		d.warmed = map[string]bool{}
	}
	d.warmed[p.run.Workload] = true
	p.run.Load = l
}

// warnIfCold warns if a run measures a JIT-compiled store without the warm-up that its driver asks for. On a
// reused cluster, the earlier runs count as warm-up.
func (p *prepared) warnIfCold(plan *experiment.Plan, d *deployment) {
	least := p.description.MinWarmUp
	if least == (driver.WarmUp{}) || !p.deployed() {
		return
	}
	facts := experiment.ColdStartPlan{Capacity: plan.Capacity != nil}
	if plan.Suite != nil {
		facts.Suite = plan.Suite.Ref
	}
	for _, run := range plan.Runs {
		facts.Stores = append(facts.Stores, run.Store)
	}
	if facts.NeedsWarmStores() && d.history.LeavesCold(p.run.Load, p.run.Threads, least) {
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
	case record.WarmUpSteady:
		showDetail(s.observer, fmt.Sprintf("%s: steady %s", s.run, i.Detail))
	case record.WarmUpNoRise:
		showDetail(s.observer, fmt.Sprintf("%s: warm-up ended %s", s.run, i.Detail))
	case record.WarmUpNotSteady:
		showDetail(s.observer, fmt.Sprintf("%s: not steady %s", s.run, i.Detail))
		s.warn(warning.WarmUpNotSteady.New(warning.Detail(i.Detail)))
	}
}
