package executor

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/record"
)

// watchHere takes a snapshot, and returns a function that reports the interference on this machine since then.
func watchHere(groups ...string) func() *record.Surroundings {
	before := machine.Look(groups...)
	return func() *record.Surroundings { return before.Until(machine.Look(groups...)) }
}

// remoteInterference returns a meter for the run's distinct remote machines. Hosts that share
// this machine's CPUs are not remote.
func (r *running) remoteInterference(ctx context.Context, p prepared) (*monitor.RemoteInterference, error) {
	interference := monitor.NewRemoteInterference(r.cgroups, p.setup.External)
	known := map[host.Host]bool{}
	add := func(name string, on host.Host) error {
		if on.About().Here || known[on] {
			return nil
		}
		known[on] = true
		environment, err := r.execution.environmentOf(ctx, name, on)
		interference.AddMachine(name, environment, on)
		return err
	}
	for _, g := range r.deployment.generators {
		if err := add(g.host, g.on); err != nil {
			return interference, err
		}
	}
	for i, on := range p.site.hosts {
		if err := add(p.site.names[i], on); err != nil {
			return interference, err
		}
	}
	return interference, nil
}

func (r *running) profiling(ctx context.Context, setup driver.Setup) *monitor.Profiling {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if len(setup.Profile) == 0 || !deployed {
		return nil
	}
	warn := func(w record.Warning) { r.warn(w) }
	return monitor.NewProfiling(ctx, cluster, setup.Profile, r.archiveProfile, warn)
}

func (r *running) archiveProfile(profile record.Profile) {
	profile.RunID = r.writer.ID()
	_ = r.writer.Profile(profile) // see RunWriter
}
