package executor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/warmup"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// fitWarmUp adapts the automatic warm-up of a prepared run to its plugin and its cluster. An external
// cluster is assumed to be warm.
func (p *prepared) fitWarmUp(d *deployment) {
	if p.run.Load.WarmsUpUntilSteady() {
		p.run.Load = p.run.FitWarmUps(p.description, p.deployed() && d.firstWarmUp(p.run.Workload))
	}
}

// firstWarmUp notes a warm-up, and reports whether the cluster has had none with that name.
func (d *deployment) firstWarmUp(name string) bool {
	first := !slices.Contains(d.warmUps, name)
	if first {
		d.warmUps = append(d.warmUps, name)
	}
	return first
}

// warmUpCluster executes the planned warm-up of the run's cluster, unless that has had the same requests before.
func (r *running) warmUpCluster(ctx context.Context, p prepared) error {
	if !r.run.WarmsUpCluster() || !p.deployed() || r.side.isGuest() {
		return nil
	}
	l, threads := r.run.ClusterWarmUpLoad(p.description.Of(p.guarantees))
	if !r.deployment.firstWarmUp(fmt.Sprintf("%d", l.Ops())) {
		return nil
	}
	warming, stop := context.WithCancel(ctx)
	defer stop()
	r.mu.Lock()
	r.stop = stop
	r.mu.Unlock()
	r.losses.SetLoading(true)
	r.liftQuota(true)
	observer, began := r.execution.executor.Observer, time.Now()
	events, err := warmup.Run(warming, r.deployment.generator().Loads, r.request(p), l, threads, observer.Doing)
	r.liftQuota(false)
	if warming.Err() != nil && ctx.Err() == nil {
		err = fmt.Errorf("all nodes exited during the warm-up: `benchctl show %d` prints their logs", r.writer.ID())
	}
	if r.side != nil {
		r.side.round.took.warmUp += time.Since(began)
	}
	for _, e := range events {
		r.side.keepsIncident(e)
		r.journal.add(node.Event{At: time.Now(), Kind: node.EventKind(e.Kind), Detail: e.Detail})
		showDetail(observer, fmt.Sprintf("%s: %s: %s", r.run, e.Kind, e.Detail))
		if e.Kind == record.WarmUpNotSteady {
			r.warn(warning.WarmUpNotSteady.New(warning.Detail(e.Detail)))
		}
	}
	return r.losses.Explain(err, p.guarantees.Heap)
}

// warnIfCold warns if a run measures a JIT-compiled store without the warm-up that its driver asks for. On a
// reused cluster, the earlier runs count as warm-up.
func (p *prepared) warnIfCold(plan *experiment.Plan, d *deployment) {
	least := p.description.MinWarmUp
	if least == (driver.WarmUp{}) || !p.deployed() {
		return
	}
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
	case record.WarmUpSteady:
		showDetail(s.observer, fmt.Sprintf("%s: steady %s", s.run, i.Detail))
	case record.WarmUpNoRise:
		showDetail(s.observer, fmt.Sprintf("%s: warm-up ended %s", s.run, i.Detail))
	case record.WarmUpNotSteady:
		showDetail(s.observer, fmt.Sprintf("%s: not steady %s", s.run, i.Detail))
		s.warn(warning.WarmUpNotSteady.New(warning.Detail(i.Detail)))
	}
}
