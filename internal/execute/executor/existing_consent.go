package executor

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Admit inspects the existing cluster of a run, and decides what the run may do there. It is
// called again before every run, because a cluster can gain data.
//
// If [protocol.Inspection.Forbidden] forbids an optional effect or phase, the run omits it. If it
// forbids an essential effect, or if the user has not allowed a hazard, the run is rejected with a [experiment.Refused] error.
//
// The plan remembers the identity that the cluster reports. If it names several clusters, admit a run on
// each before the first one starts, so that all names of one cluster share its resources from the start.
func Admit(
	ctx context.Context,
	p *experiment.Plan,
	run experiment.PlannedRun,
	description protocol.Description,
	plugin Plugin,
	setup driver.Setup,
) (safety.Admission, error) {
	run = run.WithSessionsOf(description)
	a, omittedBefore := safety.Admission{Run: run, Terms: p.Terms}, len(run.Omitted)
	if err := CheckFaults(ctx, run, description, plugin.Nodes, setup, 0); err != nil {
		return a, err // consent would not help
	}
	if p.Capacity != nil {
		run = safety.WithoutForbiddenPhases(p, run, a)
		a.Run = run
	}
	if refused := p.StepEffects(run); len(refused) > 0 {
		reason := fmt.Sprintf("workload %s %s, and %s is an existing cluster", run.Workload, safety.Consequences(refused), run.Where())
		return a, usererr.WithValue(usererr.AllowEffects, safety.JoinEffects(refused), &experiment.Refused{Reason: reason})
	}
	if i, ok := plugin.Setups.(Inspector); ok {
		var err error
		if a.Cluster, err = i.Inspect(ctx, setup, p.NeedsConsent(run)); err != nil {
			return a, err
		}
	}
	safety.NoteCluster(p, run, a.Cluster)
	a.Names = p.Clusters.Names
	a.Paired = p.IsPaired(run)
	run = safety.WithoutForbiddenPhases(p, run, a)
	a.Run = run
	a.Skipped = run.Omitted[omittedBefore:]
	watching := safety.Watches(run.Load, description.Capabilities, setup)
	a.OneConnection = !watching && setup.Reads != driver.Stale // stale reads may fall back to the primary, on a second connection
	hazards, err := safety.CheckHazards(p, run, description, setup, a.Cluster)
	if err != nil {
		return a, err
	}
	a.Hazards = hazards
	if err := a.CheckTargets(); err != nil {
		return a, err
	}
	if voters := a.Cluster.Voters(); voters > 0 { // the plan knew only the number of endpoints
		a.Run.Name = strings.Replace(run.Name, ", "+format.Count(run.Nodes, "node"), ", "+format.Count(voters, "node"), 1)
	}
	essential, optional := run.Load.Effects()
	if refused := a.Cluster.Forbidden(essential, p.Allow); len(refused) > 0 {
		reason := fmt.Sprintf("workload %s %s, and %s", run.Workload, safety.Consequences(refused), a.Shared())
		var v safety.WriteVolume
		v.Add(run.Load, run.Threads)
		if v.Bytes >= safety.NotableWrites || v.Unlimited > 0 {
			reason += "; the writes of each run: " + v.String()
		}
		return a, usererr.WithValue(usererr.AllowEffects, safety.JoinEffects(refused), &experiment.Refused{Reason: reason})
	}
	if description.Has(driver.CapabilityCompactHistory) { // otherwise the store cannot run the workload at all
		a.Omitted = a.Cluster.Forbidden(optional, p.Allow)
		a.Run.Load = run.Load.Without(a.Omitted)
	}
	return a, nil
}

// admit applies [Admit] to a run that is about to start on an existing cluster. It shows
// each new caveat before the run writes anything.
func (e *execution) admit(ctx context.Context, p *prepared, plugin Plugin) error {
	a, err := Admit(ctx, e.plan, p.run, p.description.Of(p.guarantees), plugin, p.setup)
	if _, refused := errors.AsType[*experiment.Refused](err); refused {
		return err
	} else if err != nil {
		return &runFault{err}
	}
	if err := e.admitResources(p, a); err != nil {
		return err
	}
	if len(a.ClusterNames()) > 1 {
		e.announce(strings.Join(a.ClusterNames(), " and ") + " count as one cluster, and share its storage and connections")
	}
	for _, w := range a.Skipped {
		p.warn(w)
		e.announce(warning.Line(warning.Named(a.Run.String(), w)))
	}
	if p.setup.Bool(driver.OptionSkipVerify) {
		w := warning.TLSUnverified.New()
		p.warn(w)
		e.announce(warning.Line(w))
	}
	for _, w := range a.HealthWarnings() {
		p.warn(w)
		e.announce(warning.Line(w))
	}
	p.run, p.cluster, p.setup.Without = a.Run, a.Cluster, experiment.EffectNames(a.Omitted)
	if a.Cluster.Voters() > 0 {
		p.guarantees.Notes = append(p.guarantees.Notes, testbed.MembersNote(a.Cluster.Members))
	}
	for _, effect := range a.Omitted {
		w := warning.EffectOmitted.New(warning.String("effect", string(effect)), warning.Detail(a.Shared()))
		p.warn(w)
		e.advise(usererr.WithValue(usererr.AllowEffects, string(effect), errors.New(warning.Line(w))))
	}
	for _, w := range a.SizeWarnings() {
		p.warn(w)
		if w.Code != warning.ClusterSizeUnknown.Code { // which concerns only the results
			e.announce(warning.Line(w))
		}
	}
	e.announceStorage(p, a)
	return nil
}

// announce shows a line, unless the experiment has already shown it.
func (e *execution) announce(line string) {
	if _, shown := e.announced.LoadOrStore(line, true); !shown {
		e.executor.Observer.Left(line)
	}
}

// advise is like announce, for a caveat that carries a remedy.
func (e *execution) advise(caveat error) {
	observer, ok := e.executor.Observer.(AdviceObserver)
	if !ok {
		e.announce(caveat.Error())
	} else if _, shown := e.announced.LoadOrStore(caveat.Error(), true); !shown {
		observer.Advise(caveat)
	}
}
