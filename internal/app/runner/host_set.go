package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// hostSet holds an experiment's remote hosts. The job shares it with the trial jobs that precede
// it, so that each host is connected and checked once.
type hostSet struct {
	host.Pool
	reacher   launcher.Reacher
	nodeHosts launcher.NodeHosts
	uploads   agent.UploadMeter
	addresses sync.Map // the address that the check has chosen, by host name

	checked bool // the network and the data directories have been checked
	started map[hostTask]bool
}

func (r Runner) newHostSet() *hostSet {
	s := &hostSet{reacher: launcher.Reacher{Search: r.search(), Kube: r.Kube}, started: map[hostTask]bool{}}
	s.uploads.Status = r.Status
	s.uploads.Note = r.Note
	s.Reach = s.reach
	s.nodeHosts.Hosts = s.Hosts
	return s
}

// reach connects to a host. A host that reconnects keeps its chosen address, even if SSH now arrives at a public one.
func (s *hostSet) reach(ctx context.Context, name string) ([]host.Host, error) {
	if model, modelled := launcher.ModelOf(ctx).(launcher.HostModel); modelled {
		return []host.Host{model.Reach(name)}, nil
	}
	reached, err := s.reacher.Reach(agent.WithUploadMeter(ctx, &s.uploads), name)
	address, chosen := s.addresses.Load(name)
	if err != nil || !chosen || address == reached[0].About().Address {
		return reached, err
	}
	surveyor, _ := host.AsSurveyor(reached[0]) // only SSH hosts have a choice, and their agents are surveyors
	err = surveyor.SetAddress(ctx, address.(string))
	if err != nil {
		return nil, errors.Join(err, reached[0].Close())
	}
	return reached, nil
}

// Close releases the hosts.
func (s *hostSet) Close() error {
	s.nodeHosts.Close()
	return s.Pool.Close()
}

// prepareWithHosts calls Prepare with a new host set, which belongs to the job if there is one.
func (r Runner) prepareWithHosts(ctx context.Context, spec experiment.Spec) (*Job, error) {
	r, spec, err := r.withKube(ctx, spec)
	if err != nil {
		return nil, err
	}
	if spec.RerunOf != nil && spec.FairChoice != nil {
		r.note(fmt.Sprintf("fair settings of experiment %d: %s", spec.RerunOf.Experiment, describeSettings(*spec.FairChoice)))
	}
	r.hosts = r.newHostSet()
	j, err := r.Prepare(ctx, spec)
	if err == nil {
		return j, nil
	}
	closeErr := r.hosts.Close()
	if closeErr != nil {
		r.warn(closeErr.Error())
	}
	return nil, err
}

// checkHostsFirst is [Job.checkHostsFirst] for a plan whose stores may still be skipped.
func (r Runner) checkHostsFirst(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) error {
	if !slices.ContainsFunc(plan.Runs, hasRemoteNodes) {
		return nil
	}
	plan.Hosts = launcher.SeparatePods(plan)
	trial, err := r.newJob(plan, plan.Runs)
	if err != nil {
		return err
	}
	var optional []string
	if spec.SkipUnsupported {
		optional = moreslices.Filter(spec.Stores, func(store string) bool { return !slices.Contains(spec.Required, store) })
	}
	return trial.checkHostsFirst(ctx, optional)
}

func hasRemoteNodes(run experiment.PlannedRun) bool { return !run.Here() }
