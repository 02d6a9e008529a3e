package executor

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/generators"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// CheckReach rejects a run if any load generator cannot reach the store. That happens if
// the store runs inside another load generator, or listens on another machine's loopback
// interface.
func CheckReach(p *experiment.Plan, r experiment.PlannedRun, g driver.Guarantees) error {
	refuse := func(format string, args ...any) error {
		return usererr.Errorf(experiment.ErrHosts, "%w", &experiment.Refused{Reason: fmt.Sprintf(format, args...)})
	}
	embedded := g.Connections == 0 && g.SharedConnections == 0
	switch distant := p.FirstRemoteHost(); {
	case experiment.NeedsCoordinator(p.Hosts) && embedded:
		return usererr.With(usererr.SeparateNodes, refuse("%s runs inside the load generator, so other load generators cannot reach it", r.Where()))
	case distant != "" && embedded:
		return usererr.With(usererr.SeparateNodes, refuse("%s runs inside the plugin on this machine, so %s cannot reach it", r.Where(), distant))
	case !p.LoadIsLocal() && r.Networked():
		return usererr.With(usererr.LocalLoad, refuse("%s runs on an emulated network on this machine, so other load generators cannot reach it", r.Where()))
	case distant != "" && len(r.Endpoints)+len(r.NodeHosts) == 0:
		return usererr.With(usererr.ReachableNodes, refuse("nodes on this machine listen on the loopback interface, so %s cannot reach them", distant))
	}
	return nil
}

// loadGenerator is a plugin that executes loads.
type loadGenerator struct {
	Plugin
	host string // host name
	on   host.Host
	own  bool // this is the deployment's main plugin, which also provisions the store
}

// generator returns the first load generator. It makes all requests to the store, because this
// machine may not reach the store.
func (d *deployment) generator() loadGenerator {
	if len(d.generators) > 0 {
		return d.generators[0]
	}
	return loadGenerator{Plugin: d.plugin, host: experiment.Local, on: d.pluginHost(), own: true}
}

// preparer returns the plugin to ask about a run's setup. A driver may connect to an existing
// cluster to answer.
func (d *deployment) preparer(r experiment.PlannedRun) Preparer {
	if len(r.Endpoints) > 0 {
		return d.generator().Setups
	}
	return d.plugin.Setups
}

// launchOnLoadHost launches another plugin process on the host of the first load generator.
func (ds *deployments) launchOnLoadHost(ctx context.Context, r experiment.PlannedRun) (Plugin, error) {
	if len(ds.terms.Hosts) == 0 || ds.terms.Hosts[0] == experiment.Local {
		return ds.launcher.Launch(ctx, r.Store, r.Env)
	}
	hosts, err := ds.hosts(ctx, ds.terms.Hosts[:1])
	if err != nil {
		return Plugin{}, err
	}
	return ds.launcher.LaunchOn(ctx, hosts[0], r.Store, r.Env)
}

// execute runs the load on the load generators. If there are several, it merges their
// output.
func (r *running) execute(ctx context.Context, request protocol.RunRequest, into protocol.Sink) error {
	d := r.deployment
	if r.side != nil {
		close(r.side.waiting)
	}
	if !d.coordinated() {
		return d.generator().Loads.Run(ctx, request, into)
	}
	l := &generators.Load{}
	for i, g := range d.generators {
		name := record.ClientName(i)
		if g.host != experiment.Local {
			name += " on " + g.host
		}
		l.Members = append(l.Members, generators.Member{Name: name, Generator: g.Loads})
	}
	l.Clocks = func(c generators.Clock) {
		_ = r.writer.Clock(record.Clock{ // see RunWriter
			Process: record.ClientName(c.Member), At: c.At, Min: c.Ahead.Min - c.Counted, Max: c.Ahead.Max - c.Counted, RoundTrip: c.RoundTrip,
		})
	}
	return l.Run(ctx, request, into)
}

// loadNotes describes the load generators' machines, unless they are all local.
func (e *execution) loadNotes(ctx context.Context, d *deployment) ([]string, error) {
	if e.plan.FirstRemoteHost() == "" {
		return nil, nil
	}
	machines := machineNotes{}
	for _, g := range d.generators {
		environment, err := e.environmentOf(ctx, g.host, g.on)
		if err != nil {
			return nil, err
		}
		machines.add(g.on.About(), environment)
	}
	return machines.of("load from"), nil
}

// remoteCPUs returns the number of CPUs available to each remote load generator.
func (r *running) remoteCPUs() map[string]float64 {
	cores := map[string]float64{}
	for i, g := range r.deployment.generators {
		if g.host != experiment.Local {
			cores[record.ClientName(i)] = testbed.UsableCores(r.execution.machines[g.host])
		}
	}
	return cores
}

// sample reports the resource usage of the nodes and load generators every second.
func (r *running) sample(ctx context.Context, zero time.Time, report func(record.NodeSecond)) {
	e, d := r.execution.executor, r.deployment
	first := d.generator()
	if r.side != nil {
		r.side.zero.Store(&zero)
		if shared := r.side.shared; shared != nil {
			shared.accounts.Sample(ctx, r.writer.ID(), r.side.clock.Elapsed, first.on, first.Identity.PIDs, report)
			return
		}
		cluster, _ := d.cluster.(*node.Cluster)
		node.SampleBy(ctx, r.side.clock.Elapsed, cluster, first.on, first.Identity.PIDs, report)
		return
	}
	if !d.coordinated() {
		e.Sample(ctx, zero, d.cluster, first.on, first.Identity.PIDs, report)
		return
	}
	var sampling sync.WaitGroup
	for i, g := range d.generators {
		cluster := d.cluster
		if i > 0 {
			cluster = nil
		}
		sampling.Go(func() {
			e.Sample(ctx, zero, cluster, g.on, g.Identity.PIDs, func(s record.NodeSecond) {
				if s.Node == record.ClientNode {
					s.Node = record.ClientName(i)
				}
				report(s)
			})
		})
	}
	sampling.Wait()
}
