package safety

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// KnownEffects returns the names of all effects that a user can allow.
func KnownEffects() []string {
	names := []string{string(experiment.EffectOverload)}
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
			return nil, fmt.Errorf("unknown effect %.60q%s; the effects are %s", name, usererr.DidYouMean(name, known), strings.Join(known, ", "))
		}
		if !slices.Contains(effects, effect) {
			effects = append(effects, effect)
		}
	}
	return effects, nil
}

// Admission is the decision on what a run may do to an existing cluster.
type Admission struct {
	Run     experiment.PlannedRun // without the omitted effects
	Cluster protocol.Inspection
	Omitted []load.Effect
	Skipped []record.Warning // the optional phases that lack consent
	Terms   design.Terms
	Names   quota.Names // of the plan's clusters; later admissions add to them
	Paired  bool
	// OneConnection means that no session opens the connections of [driver.ConnectionLimit.PerWatch].
	OneConnection bool
	Hazards       []driver.Hazard // which the user has allowed
}

// NoteCluster records the inspection of a run's cluster. Names with a common endpoint are one
// cluster too, because not every plugin reports an identity.
func NoteCluster(p *experiment.Plan, run experiment.PlannedRun, found protocol.Inspection) {
	if p.Clusters.Names == nil {
		p.Clusters = experiment.ExistingClusters{Names: quota.Names{}, Found: map[string]protocol.Inspection{}}
		for _, planned := range p.Runs {
			for _, endpoint := range planned.Endpoints {
				p.Clusters.Names.Add(planned.Where(), "endpoint/"+experiment.Address(endpoint))
			}
		}
	}
	p.Clusters.Names.Add(run.Where(), found.ClusterIDs...)
	p.Clusters.Found[run.Where()] = found
}

// CheckHazards returns the hazards of a run on an inspected cluster, or a [experiment.Refused] error unless the user has allowed them all.
func CheckHazards(
	p *experiment.Plan,
	run experiment.PlannedRun,
	description protocol.Description,
	setup driver.Setup,
	cluster protocol.Inspection,
) ([]driver.Hazard, error) {
	watchEffect := ""
	if Watches(run.Load, description.Capabilities, setup) {
		watchEffect = description.WatchEffect
	}
	hazards := cluster.HazardsOf(run.Load.Writes(), watchEffect)
	if refused, reasons := protocol.Unallowed(hazards, p.Allow); len(refused) > 0 {
		reason := fmt.Sprintf("workload %s needs your consent on %s, because %s", run.Workload, run.Where(), reasons)
		err := usererr.WithValue(usererr.AllowHazards, JoinEffects(refused), &experiment.Refused{Reason: reason})
		unseenMembers := !cluster.HealthChecked && len(cluster.Members) > len(run.Endpoints)
		if unseenMembers && slices.Contains(refused, load.Effect(driver.HazardDegradedCluster)) {
			err = usererr.With(usererr.ListMembers, err)
		}
		return nil, err
	}
	return hazards, nil
}

// Watches reports whether a load has watchers, or recipes that wait for a key.
func Watches(l *load.Load, offered []driver.Capability, setup driver.Setup) bool {
	if setup.Int(driver.OptionConnections) > 0 {
		offered = nil // shared connections may lack the native locks
	}
	return slices.ContainsFunc(l.Ops(), func(op sample.Op) bool {
		waits := slices.Contains(op.Needs(), driver.CapabilityAwait) && !protocol.NativeLocksThroughout(l, op, offered)
		return waits || op == sample.OpWatch
	})
}

// NotableWrites is the volume in bytes that a user should know about before consenting to a run.
const NotableWrites = 1 << 20

// WithoutForbiddenPhases returns the run without the optional phases whose faults lack consent. A
// capacity search needs consent even if the cluster holds no other data, and so does a step above the
// stated load of a sizing experiment.
func WithoutForbiddenPhases(p *experiment.Plan, run experiment.PlannedRun, a Admission) experiment.PlannedRun {
	if p.Capacity != nil {
		a.Cluster = protocol.Inspection{}
	}
	reduced, omitted := *run.Load, slices.Clone(run.Omitted)
	reduced.Phases = nil
	for _, phase := range run.Load.Phases {
		effects, _ := (&load.Load{Phases: []load.Phase{phase}}).Effects()
		forbidden := a.Cluster.Forbidden(effects, p.Allow)
		overloads := p.Overloads(run, phase)
		if overloads {
			forbidden = []load.Effect{experiment.EffectOverload}
		}
		if overloads || phase.Optional && len(forbidden) > 0 {
			reason := "you have not allowed " + JoinEffects(forbidden)
			omitted = append(omitted, warning.PhaseOmitted.New(warning.Phase(phase.Name), warning.String("reason", reason)))
		} else {
			reduced.Phases = append(reduced.Phases, phase)
		}
	}
	if len(omitted) > len(run.Omitted) && slices.ContainsFunc(reduced.Phases, func(p load.Phase) bool { return !p.Warmup }) {
		run.Load, run.Omitted = &reduced, omitted
	}
	return run
}

// CheckTargets rejects a client group that is aimed at certain members if the endpoints do not
// correspond to the members.
func (a Admission) CheckTargets() error {
	voters, run := a.Cluster.Voters(), a.Run
	if voters <= len(run.Endpoints) {
		return nil
	}
	run.Nodes = voters
	return run.RefuseTarget(fmt.Sprintf("has %s behind %s", format.Count(voters, "member"), format.Count(len(run.Endpoints), "endpoint")))
}

// Shared says why the cluster is treated as one that other clients use.
func (a Admission) Shared() string { return a.Cluster.WhyShared(a.Run.Where()) }

// Consequences says what a workload with these effects does, as clauses that follow its name.
func Consequences(effects []load.Effect) string {
	return strings.Join(moreslices.Map(effects, load.Effect.Consequence), "; it ")
}

// JoinEffects returns the names of effects, separated by commas.
func JoinEffects(effects []load.Effect) string {
	return strings.Join(experiment.EffectNames(effects), ",")
}
