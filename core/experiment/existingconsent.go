package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/execution/members"
	"github.com/benchctl/benchctl/internal/plugin/quota"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/nativelock"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// KnownEffects returns the names of all effects that a user can allow.
func KnownEffects() []string {
	names := []string{string(effectOverload)}
	for _, needs := range load.Actions {
		if needs.Effect != "" {
			names = append(names, string(needs.Effect))
		}
	}
	for _, kind := range driver.HazardKinds {
		names = append(names, string(kind))
	}
	return names
}

// ParseEffects parses the names of effects that the user allows. The name of a fault action
// stands for its effect.
func ParseEffects(names []string) (effects []load.Effect, err error) {
	known := KnownEffects()
	for _, name := range names {
		effect := load.Action(name).Effect()
		if _, action := load.Action(name).Needs(); !action && !slices.Contains(known, name) {
			return nil, fmt.Errorf("unknown effect %.60q%s; the effects are %s", name, spelling.Meant(name, known), strings.Join(known, ", "))
		}
		if !slices.Contains(effects, effect) {
			effects = append(effects, effect)
		}
	}
	return effects, nil
}

// Inspector is a Preparer that can examine an existing cluster.
type Inspector interface {
	Inspect(ctx context.Context, setup driver.Setup, otherData bool) (protocol.Inspection, error)
}

// Admission is the decision on what a run may do to an existing cluster.
type Admission struct {
	Run     Run // without the omitted effects
	cluster protocol.Inspection
	omitted []load.Effect
	skipped []record.Warning // the optional phases that lack consent
	terms   experimentplan.Terms
	names   quota.Names // of the plan's clusters; later admissions add to them
	paired  bool
	// oneConnection means that no session opens the connections of [driver.ConnectionLimit.PerWatch].
	oneConnection bool
	hazards       []driver.Hazard // which the user has allowed
}

// existingClusters holds what a plan has learned about its existing clusters. The name of a run's
// cluster is [Run.where].
type existingClusters struct {
	names quota.Names
	found map[string]protocol.Inspection // the latest, by name
}

// noteCluster records the inspection of a run's cluster. Names with a common endpoint are one
// cluster too, because not every plugin reports an identity.
func (p *Plan) noteCluster(run Run, found protocol.Inspection) {
	if p.clusters.names == nil {
		p.clusters = existingClusters{quota.Names{}, map[string]protocol.Inspection{}}
		for _, planned := range p.Runs {
			for _, endpoint := range planned.Endpoints {
				p.clusters.names.Add(planned.where(), "endpoint/"+address(endpoint))
			}
		}
	}
	p.clusters.names.Add(run.where(), found.ClusterIDs...)
	p.clusters.found[run.where()] = found
}

// NeedsConsent reports whether a run has effects on an existing cluster that the user has not
// allowed.
func (p *Plan) NeedsConsent(run Run) bool {
	essential, optional := run.load.Effects()
	return len(run.Endpoints) > 0 && len(protocol.Inspection{}.Forbidden(slices.Concat(essential, optional), p.Allow)) > 0
}

// Admit inspects the existing cluster of a run, and decides what the run may do there. It is
// called again before every run, because a cluster can gain data.
//
// If [protocol.Inspection.Forbidden] forbids an optional effect or phase, the run omits it. If it
// forbids an essential effect, or if the user has not allowed a hazard, the run is rejected with a [Refused] error.
//
// The plan remembers the identity that the cluster reports. If it names several clusters, admit a run on
// each before the first one starts, so that all names of one cluster share its resources from the start.
func (p *Plan) Admit(ctx context.Context, run Run, description protocol.Description, plugin Plugin, setup driver.Setup) (Admission, error) {
	run = run.WithSessionsOf(description)
	a, omittedBefore := Admission{Run: run, terms: p.Terms}, len(run.omitted)
	if err := run.CheckFaults(ctx, description, plugin.Nodes, setup, 0); err != nil {
		return a, err // consent would not help
	}
	if p.Capacity != nil {
		run = p.withoutForbiddenPhases(run, a)
		a.Run = run
	}
	if refused := p.stepEffects(run); len(refused) > 0 {
		reason := fmt.Sprintf("workload %s %s, and %s is an existing cluster", run.Workload, consequences(refused), run.where())
		return a, hint.WithValue(hint.AllowEffects, joinEffects(refused), &Refused{reason})
	}
	if i, ok := plugin.Setups.(Inspector); ok {
		var err error
		if a.cluster, err = i.Inspect(ctx, setup, p.NeedsConsent(run)); err != nil {
			return a, err
		}
	}
	p.noteCluster(run, a.cluster)
	a.names = p.clusters.names
	a.paired = p.IsPaired(run)
	run = p.withoutForbiddenPhases(run, a)
	a.Run = run
	a.skipped = run.omitted[omittedBefore:]
	watching := watches(run.load, description.Capabilities, setup)
	a.oneConnection = !watching && setup.Reads != driver.Stale // stale reads may fall back to the primary, on a second connection
	hazards, err := p.CheckHazards(run, description, setup, a.cluster)
	if err != nil {
		return a, err
	}
	a.hazards = hazards
	if err := a.checkTargets(); err != nil {
		return a, err
	}
	if voters := a.cluster.Voters(); voters > 0 { // the plan knew only the number of endpoints
		a.Run.name = strings.Replace(run.name, ", "+count(run.Nodes, "node"), ", "+count(voters, "node"), 1)
	}
	essential, optional := run.load.Effects()
	if refused := a.cluster.Forbidden(essential, p.Allow); len(refused) > 0 {
		reason := fmt.Sprintf("workload %s %s, and %s", run.Workload, consequences(refused), a.shared())
		var v writeVolume
		if v.add(run.load, run.Threads); v.bytes >= notableWrites || v.unlimited > 0 {
			reason += "; the writes of each run: " + v.String()
		}
		return a, hint.WithValue(hint.AllowEffects, joinEffects(refused), &Refused{reason})
	}
	if description.Has(driver.CapabilityCompactHistory) { // otherwise the store cannot run the workload at all
		a.omitted = a.cluster.Forbidden(optional, p.Allow)
		a.Run.load = run.load.Without(a.omitted)
	}
	return a, nil
}

// CheckHazards returns the hazards of a run on an inspected cluster, or a [Refused] error unless the user has allowed them all.
func (p *Plan) CheckHazards(run Run, description protocol.Description, setup driver.Setup, cluster protocol.Inspection) ([]driver.Hazard, error) {
	watchEffect := ""
	if watches(run.load, description.Capabilities, setup) {
		watchEffect = description.WatchEffect
	}
	hazards := cluster.HazardsOf(run.load.Writes(), watchEffect)
	if refused, reasons := protocol.Unallowed(hazards, p.Allow); len(refused) > 0 {
		reason := fmt.Sprintf("workload %s needs your consent on %s, because %s", run.Workload, run.where(), reasons)
		return nil, hint.WithValue(hint.AllowHazards, joinEffects(refused), &Refused{reason})
	}
	return hazards, nil
}

// watches reports whether a load has watchers, or recipes that wait for a key.
func watches(l *load.Load, offered []driver.Capability, setup driver.Setup) bool {
	if setup.Int(driver.OptionConnections) > 0 {
		offered = nil // shared connections may lack the native locks
	}
	return slices.ContainsFunc(l.Ops(), func(op sample.Op) bool {
		waits := slices.Contains(op.Needs(), driver.CapabilityAwait) && !nativelock.Throughout(l, op, offered)
		return waits || op == sample.OpWatch
	})
}

// notableWrites is the volume in bytes that a user should know about before consenting to a run.
const notableWrites = 1 << 20

// withoutForbiddenPhases returns the run without the optional phases whose faults lack consent. A
// capacity search needs consent even if the cluster holds no other data, and so does a step above the
// stated load of a sizing experiment.
func (p *Plan) withoutForbiddenPhases(run Run, a Admission) Run {
	if p.Capacity != nil {
		a.cluster = protocol.Inspection{}
	}
	reduced, omitted := *run.load, slices.Clone(run.omitted)
	reduced.Phases = nil
	for _, phase := range run.load.Phases {
		effects, _ := (&load.Load{Phases: []load.Phase{phase}}).Effects()
		forbidden := a.cluster.Forbidden(effects, p.Allow)
		overloads := p.overloads(run, phase)
		if overloads {
			forbidden = []load.Effect{effectOverload}
		}
		if overloads || phase.Optional && len(forbidden) > 0 {
			reason := "you have not allowed " + joinEffects(forbidden)
			omitted = append(omitted, warning.PhaseOmitted.New(warning.Phase(phase.Name), warning.String("reason", reason)))
		} else {
			reduced.Phases = append(reduced.Phases, phase)
		}
	}
	if len(omitted) > len(run.omitted) && slices.ContainsFunc(reduced.Phases, func(p load.Phase) bool { return !p.Warmup }) {
		run.load, run.omitted = &reduced, omitted
	}
	return run
}

// checkTargets rejects a client group that is aimed at certain members if the endpoints do not
// correspond to the members.
func (a Admission) checkTargets() error {
	voters, run := a.cluster.Voters(), a.Run
	if voters <= len(run.Endpoints) {
		return nil
	}
	run.Nodes = voters
	return run.refuseTarget(fmt.Sprintf("has %s behind %s", count(voters, "member"), count(len(run.Endpoints), "endpoint")))
}

// shared says why the cluster is treated as one that other clients use.
func (a Admission) shared() string { return a.cluster.WhyShared(a.Run.where()) }

func consequences(effects []load.Effect) string {
	clauses := make([]string, len(effects))
	for i, e := range effects {
		clauses[i] = e.Consequence()
	}
	return strings.Join(clauses, "; it ")
}

func effectNames(effects []load.Effect) []string {
	var names []string
	for _, e := range effects {
		names = append(names, string(e))
	}
	return names
}

func joinEffects(effects []load.Effect) string { return strings.Join(effectNames(effects), ",") }

// admit applies [Plan.Admit] to a run that is about to start on an existing cluster. It shows
// each new caveat before the run writes anything.
func (e *execution) admit(ctx context.Context, p *prepared, plugin Plugin) error {
	a, err := e.plan.Admit(ctx, p.run, p.description.Of(p.guarantees), plugin, p.setup)
	if _, refused := errors.AsType[*Refused](err); refused {
		return err
	} else if err != nil {
		return &runFault{err}
	}
	if err := e.admitResources(p, a); err != nil {
		return err
	}
	if len(a.clusterNames()) > 1 {
		e.announce(strings.Join(a.clusterNames(), " and ") + " count as one cluster, and share its storage and connections")
	}
	for _, w := range a.skipped {
		p.warn(w)
		e.announce(warning.Line(warning.Named(a.Run.String(), w)))
	}
	if p.setup.Bool(driver.OptionSkipVerify) {
		w := warning.TLSUnverified.New()
		p.warn(w)
		e.announce(warning.Line(w))
	}
	for _, w := range a.healthWarnings() {
		p.warn(w)
		e.announce(warning.Line(w))
	}
	p.run, p.cluster, p.setup.Without = a.Run, a.cluster, effectNames(a.omitted)
	if a.cluster.Voters() > 0 {
		p.guarantees.Notes = append(p.guarantees.Notes, members.Note(a.cluster.Members))
	}
	for _, effect := range a.omitted {
		w := warning.EffectOmitted.New(warning.String("effect", string(effect)), warning.Detail(a.shared()))
		p.warn(w)
		e.advise(hint.WithValue(hint.AllowEffects, string(effect), errors.New(warning.Line(w))))
	}
	for _, w := range a.sizeWarnings() {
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

// AdviceObserver is an Observer that can show a caveat together with the remedy that it carries.
type AdviceObserver interface{ Advise(caveat error) }

// advise is like announce, for a caveat that carries a remedy.
func (e *execution) advise(caveat error) {
	observer, ok := e.executor.Observer.(AdviceObserver)
	if !ok {
		e.announce(caveat.Error())
	} else if _, shown := e.announced.LoadOrStore(caveat.Error(), true); !shown {
		observer.Advise(caveat)
	}
}

// effectOverload is the effect of every capacity search on an existing cluster.
const effectOverload load.Effect = "overload"
