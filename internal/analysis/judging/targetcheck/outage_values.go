package targetcheck

import (
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
)

// This file separates the store's part in an outage from benchctl's own timing.

const outageMetric = "outage"

// ProbedOutage returns the store's outage, if the fault's phase had a probe.
func (r *CheckedRun) ProbedOutage(f record.Fault) (o Outage, known bool) {
	outage, atLeast, known := evidence.ProbedOutage(r.Account.PhaseValues, f.Phase)
	return Outage{Run: r.ID, Duration: outage, AtLeast: atLeast || r.NoFailover()}, known
}

// hasProbe reports whether a probe measured the outage of a phase.
func (r *CheckedRun) hasProbe(phase string) bool {
	_, known := r.ProbedOutage(record.Fault{Phase: phase})
	return known
}

// outageValue returns a fault's value for a target on the outage.
func (r *CheckedRun) outageValue(f record.Fault) Value {
	v := Value{Where: f.Phase + "/" + comparison.FaultName(f)}
	probed, known := r.ProbedOutage(f)
	switch {
	case f.Probed():
		return r.probedValue(v, f.Phase, Outage{Duration: f.Recovery.Outage})
	case known && !f.Held:
		return r.probedValue(v, f.Phase, probed)
	case f.Recovery == nil:
		v.missing = "the impact of " + v.Where + " was not measured"
		return v
	case f.Recovery.FirstAck == nil:
		v.cutShort = judge.OutageCutShort(float64(f.Recovery.Outage))
	case r.NeededLeader(f):
		v.cutShort = judge.NoFailover(float64(f.Lifted - f.Injected))
	}
	v.Value = float64(f.Recovery.Outage)
	if r.OutageSettings().IsOperationTimeout(f.Phase, f.Recovery.Outage) {
		v.excuse = judge.OutageIsTimeout(float64(r.Setup.Timeout))
		v.excused = float64(r.Setup.Timeout)
	}
	return v
}

// noFailoverValue returns the value of a held fault after which writes did not resume. That misses any limit if
// the cluster cannot fail over. Otherwise it only misses a limit that the wait has exceeded.
func (r *CheckedRun) noFailoverValue(f record.Fault) Value {
	v := Value{Where: f.Phase + "/" + comparison.FaultName(f), endless: true}
	v.missing = "no failover after " + v.Where
	if r.Nodes > 1 && !r.NoFailover() {
		v.Value = float64(f.Recovery.Outage)
		v.cutShort = judge.HeldTooBriefly(v.missing)
	}
	return v
}

// probedValue completes the value of an outage that a probe measured. The load's failures and backlog do
// not affect it. A busy machine can only prolong it.
func (r *CheckedRun) probedValue(v Value, phase string, o Outage) Value {
	v.Value = float64(o.Duration)
	if o.AtLeast {
		v.cutShort = judge.OutageCutShort(v.Value)
	}
	for _, w := range r.Voiding(comparison.Part{Phase: phase}) {
		if judge.OnlySlows(w) {
			v.excuse = judge.Disturbed(w)
			v.excused = v.Value
		}
	}
	return v
}
