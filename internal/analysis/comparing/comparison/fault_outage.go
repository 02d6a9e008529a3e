package comparison

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// removingActions take a node out of its cluster until benchctl brings it back.
var removingActions = []load.Action{load.Kill, load.Stop, load.Pause, load.Power, load.Partition, load.ReplaceMember}

// NoFailover reports whether the run's cluster has no failover: see [published.NoFailover].
func (r *ComparedRun) NoFailover() bool { return published.NoFailover(r.Run, r.Setup, r.Guarantees) }

// HeldFault reports whether the run held a fault until writes resumed.
func (r *ComparedRun) HeldFault() bool {
	return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Held })
}

// LacksFailoverIn reports whether writes did not resume while a fault of a phase was held.
func (r *ComparedRun) LacksFailoverIn(phase string) bool {
	return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Phase == phase && f.NoFailover() })
}

// NeededLeader reports whether writes resumed only after benchctl had begun to bring the leader back. A
// minority that was chosen in another way counts as the leader if writes stopped for a second without it.
func (r *ComparedRun) NeededLeader(f record.Fault) bool {
	if f.Recovery == nil || f.Recovery.FirstAck == nil || f.Lifted == 0 || !slices.Contains(removingActions, load.Action(f.Action)) {
		return false
	}
	down := f.Lifted - f.Injected
	outage, first := f.Recovery.Outage, *f.Recovery.FirstAck
	whom, _, _ := strings.Cut(f.Target, ":")
	switch load.Target(whom) {
	case load.ToLeader:
	case load.ToFollower, load.ToFollowers, load.ToMajority, load.ToAll:
		return false
	default:
		if 2*len(f.Nodes) >= r.Nodes || min(down, outage) < time.Second {
			return false
		}
	}
	// A write can slip through between the start of the injection and its effect.
	slippedThrough := first < outage/2
	lastedUntilLifted := outage >= down-down/20 // with a tolerance of 5 %
	return first >= down || slippedThrough && lastedUntilLifted
}

// warnOfNoFailover warns of the outages that ended only once the leader was back.
func warnOfNoFailover(w *Workload) []Caveat {
	var affects []Affected
	var cases []mention
	var longest time.Duration
	var flags string
	for _, s := range w.Series {
		for _, f := range s.Faults {
			needed := func(r *ComparedRun) bool {
				return r.Nodes > 1 && slices.ContainsFunc(r.ofFault(f.Phase, f.Fault), r.NeededLeader)
			}
			// The operation timeout explains an outage only if the store had the time to notice the fault.
			tooShort := f.All[0].Lifted-f.All[0].Injected < 2*judge.DetectionTime(f.FailureDetection)
			if (tooShort || !f.OutageIsTimeout) && slices.ContainsFunc(RunsOf(s.Rows), needed) {
				cases = append(cases, s.mention().before(", "+f.Fault))
				affects = append(affects, Affected{Series: s.Name, Phase: f.Phase, Op: f.Fault})
				r := s.Rows[0].ComparedRun
				down := judge.DownTime(f.FailureDetection, f.All)
				hasOneDefinition := w.Definition != nil && w.united == ""
				if down > longest && r.Guarantees.HeldBy != driver.Primary && !r.NoFailover() && hasOneDefinition {
					longest = down
					flags = nextcommand.ParamFlags(w.Definition.LongerFault(r.Params, f.Phase, f.Fault, down))
				}
			}
		}
	}
	if len(cases) == 0 || w.AboutAnomalies() {
		return nil
	}
	return NewCaveat(warning.NoFailover.New(joinFewMentions(cases).as("outages"), warning.String("flags", flags).If(flags != "")), affects...)
}
