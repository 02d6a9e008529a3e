package metric

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// The metrics that only some fault actions have. An action has at most one of them.
const (
	Restart = "restart"
	CatchUp = "catch-up"
	Stall   = "stall"
)

// period fills in a metric that only some fault actions have.
func period(m Metric, of func(record.Fault) time.Duration, actions ...string) Metric {
	m.Group = Faults
	m.Unit = Nanoseconds
	m.Better = Lower
	m.Scope = Fault
	m.Actions = actions
	m.OfFault = func(f record.Fault) (float64, bool) { return float64(of(f)), of(f) > 0 && !f.Unended }
	return m
}

// Periods returns the metrics that only some fault actions have.
func Periods() []Metric { return []Metric{Of(Restart), Of(CatchUp), Of(Stall)} }

// AppliesTo reports whether a fault can have a value of a metric whose scope is [Fault].
func (m Metric) AppliesTo(f record.Fault) bool {
	if m.Name == "recovery" {
		return !f.EndsPhase
	}
	return m.Actions == nil || slices.Contains(m.Actions, f.Action)
}

// FaultPhases describes the phases to which a metric whose scope is [Fault] applies.
func (m Metric) FaultPhases() string {
	switch last := len(m.Actions) - 1; {
	case last == 0:
		return "a phase with the fault " + m.Actions[0]
	case last > 0:
		return "a phase with the fault " + strings.Join(m.Actions[:last], ", ") + " or " + m.Actions[last]
	}
	return "a phase with faults"
}

// Unmeasured returns why a fault has no value of one of the [Periods] that applies to it. It
// returns "" if there is a value, or if the period never ended.
func (m Metric) Unmeasured(f record.Fault) string {
	if _, over := m.OfFault(f); over || f.Unended || m.Actions == nil {
		return ""
	}
	return cmp.Or(f.Unmeasured, "it was not recorded")
}

// LeadsAfter reports whether one of the [Periods] describes a fault better than its outage does, and the
// fault has a value of it. That holds for every planned action: a restart, a new member and a maintenance
// operation. After a crash or any other failure, the outage leads.
func (m Metric) LeadsAfter(f record.Fault) bool {
	crash := f.Action == "kill" || f.Action == "power"
	return slices.Contains(m.Actions, f.Action) && !crash && m.Unmeasured(f) == ""
}

// LeaderChanges is the server metric that counts the changes of the leader that a node has seen.
const LeaderChanges = "leader_changes"

// CountLeaderChanges returns the number of leader changes in a phase, from one run's faults and its readings
// of [LeaderChanges]. A node that was down or cut off counts its own return as a change, so only the other
// nodes can tell.
func CountLeaderChanges(readings record.ServerReadings, faults []record.Fault, phase string) (changes int, known bool) {
	var affected []string
	for _, f := range faults {
		if f.Phase == phase && !Of(Stall).AppliesTo(f) {
			affected = append(affected, f.Nodes...)
		}
	}
	for _, loss := range readings.Losses {
		if loss.Phase == phase && (!loss.Restarted || affected == nil) {
			return 0, false
		}
	}
	for _, r := range readings.Phases {
		if r.Phase == phase && !slices.Contains(affected, r.Node) {
			changes = max(changes, int(r.Value))
			known = true
		}
	}
	return changes, known
}

// Outage returns how long no write was acknowledged after a fault, and whether the outage ended.
func Outage(f record.Fault) (ns float64, over bool) {
	return float64(f.Recovery.Outage), f.Recovery.FirstAck != nil
}

// Recovery returns how long writes and throughput took to recover after a fault, and whether they did. The
// stored time counts all operations, so local reads alone can restore it while no write succeeds.
func Recovery(f record.Fault) (ns float64, over bool) {
	r := f.Recovery
	if r.Recovered == nil || r.FirstAck == nil {
		return 0, false
	}
	back := max(*r.Recovered, r.Outage)
	if StoppedWrites(f) { // otherwise the first acknowledgement only tells when the next write was due
		back = max(back, *r.FirstAck)
	}
	return float64(back), true
}

// StoppedWrites reports whether a fault's outage stands out from the usual pauses between writes, and
// lasts longer than a usual heartbeat interval.
func StoppedWrites(f record.Fault) bool {
	return f.Recovery != nil && IsOutage(f.Recovery.Outage, f.Recovery.OutageBefore)
}

// IsOutage is the rule of [StoppedWrites] for any gap between writes, such as a median.
func IsOutage(gap, usual time.Duration) bool { return gap > max(2*usual, 100*time.Millisecond) }
