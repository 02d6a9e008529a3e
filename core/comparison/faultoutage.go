package comparison

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/execution/evidence"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/execution/provenance"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file separates the store's part in an outage from benchctl's own timing.

const outageMetric = "outage"

// removingActions take a node out of its cluster until benchctl brings it back.
var removingActions = []load.Action{load.Kill, load.Stop, load.Pause, load.Power, load.Partition, load.ReplaceMember}

func (r *Run) noFailover() bool { return provenance.NoFailover(r.Run, r.Setup, r.Guarantees) }

// neededLeader reports whether writes resumed only after benchctl had begun to bring the leader back. A
// minority that was chosen in another way counts as the leader if writes stopped for a second without it.
func (r *Run) neededLeader(f record.Fault) bool {
	if f.Recovery == nil || f.Recovery.FirstAck == nil || f.Lifted == 0 || !slices.Contains(removingActions, load.Action(f.Action)) {
		return false
	}
	down := f.Lifted - f.Injected
	outage, first := f.Recovery.Outage, *f.Recovery.FirstAck
	whom, _, _ := strings.Cut(f.Target, ":")
	switch load.Target(whom) {
	case load.ToLeader:
	case load.ToFollower, load.ToMajority, load.ToAll:
		return false
	default:
		if 2*len(f.Nodes) >= r.Nodes || min(down, outage) < time.Second {
			return false
		}
	}
	// A write can slip through between the start of the injection and its effect.
	return first >= down || first < outage/2 && outage >= down-down/20
}

func (r *targetRun) phaseValue(phase, name string) (value float64, known bool) {
	for _, v := range r.account.PhaseValues {
		if v.Phase == phase && v.Name == name {
			return v.Value, true
		}
	}
	return 0, false
}

// probedOutage returns the store's outage, if the fault's phase had a probe.
func (r *targetRun) probedOutage(f record.Fault) (o Outage, known bool) {
	outage, atLeast, known := evidence.ProbedOutage(r.account.PhaseValues, f.Phase)
	return Outage{Run: r.ID, Duration: outage, AtLeast: atLeast || r.noFailover()}, known
}

// hasProbe reports whether a probe measured the outage of a phase.
func (r *targetRun) hasProbe(phase string) bool {
	_, known := r.probedOutage(record.Fault{Phase: phase})
	return known
}

// outageValue returns a fault's value for a target on the outage.
func (r *targetRun) outageValue(f record.Fault) targetValue {
	v := targetValue{where: f.Phase + "/" + FaultName(f)}
	probed, known := r.probedOutage(f)
	switch {
	case known:
		return r.probedValue(v, f.Phase, probed)
	case f.Recovery == nil:
		v.missing = "the impact of " + v.where + " was not measured"
		return v
	case f.Recovery.FirstAck == nil:
		v.cutShort = gate.OutageCutShort(float64(f.Recovery.Outage))
	case r.neededLeader(f):
		v.cutShort = gate.NoFailover(float64(f.Lifted - f.Injected))
	}
	v.value = float64(f.Recovery.Outage)
	if r.outageSettings().isOperationTimeout(f.Phase, f.Recovery.Outage) {
		v.excuse = gate.OutageIsTimeout(float64(r.Setup.Timeout))
		v.excused = float64(r.Setup.Timeout)
	}
	return v
}

// probedValue completes the value of an outage that a probe measured. The load's failures and backlog do
// not affect it. A busy machine can only prolong it.
func (r *targetRun) probedValue(v targetValue, phase string, o Outage) targetValue {
	v.value = float64(o.Duration)
	if o.AtLeast {
		v.cutShort = gate.OutageCutShort(v.value)
	}
	for _, w := range r.voiding(Part{Phase: phase}) {
		if gate.OnlySlows(w) {
			v.excuse = gate.Disturbed(w)
			v.excused = v.value
		}
	}
	return v
}

// warnOfNoFailover warns of the outages that ended only once the leader was back.
func warnOfNoFailover(l *Workload) []Caveat {
	var affects []Affected
	var cases []string
	var longest time.Duration
	var flags string
	for _, s := range l.Series {
		for _, f := range s.Faults {
			needed := func(r *Run) bool {
				return r.Nodes > 1 && slices.ContainsFunc(r.ofFault(f.Phase, f.Fault), r.neededLeader)
			}
			// The operation timeout explains an outage only if the store had the time to notice the fault.
			tooShort := f.All[0].Lifted-f.All[0].Injected < 2*gate.DetectionTime(f.FailureDetection)
			if (tooShort || !f.OutageIsTimeout) && slices.ContainsFunc(runsOf(s.Rows), needed) {
				cases = append(cases, s.Name+", "+f.Fault)
				affects = append(affects, Affected{Series: s.Name, Phase: f.Phase, Op: f.Fault})
				r := s.Rows[0].Run
				down := gate.DownTime(f.FailureDetection, f.All)
				if down > longest && r.Guarantees.HeldBy != driver.Primary && !r.noFailover() && l.definition != nil && l.united == "" {
					longest = down
					flags = nextcommand.ParamFlags(l.definition.LongerFault(r.Params, f.Phase, f.Fault, down))
				}
			}
		}
	}
	if len(cases) == 0 || l.AboutAnomalies() {
		return nil
	}
	return caveat(warning.NoFailover.New(warning.String("outages", joinFew(cases, "; ")), warning.String("flags", flags).If(flags != "")), affects...)
}
