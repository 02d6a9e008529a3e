package sizing

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// The failures of a leader.
const (
	LeaderCrash   targetcheck.LeaderFailure = "crash"   // its process dies, which closes its connections
	LeaderSilence targetcheck.LeaderFailure = "silence" // it stops answering, as when its machine loses power
)

var leaderFailures = []targetcheck.LeaderFailure{LeaderCrash, LeaderSilence}

func failureOf(role ramp.Role) targetcheck.LeaderFailure {
	if role.Silent {
		return LeaderSilence
	}
	return LeaderCrash
}

// timelineStart gives all timelines the same start, although a failure may wait for the clients of a library.
const timelineStart = -2 * time.Second

// noteFailover notes a step in which the leader failed. `run` is its result for the targets that apply to it.
func (j sizingJudge) noteFailover(c *Candidate, s sizingStep, run CapacityRun, targeted bool) {
	c.failoverFatal = c.failoverFatal || s.fatal
	if targeted || s.fatal {
		c.Failover = append(c.Failover, run)
		c.judgedFailures = append(c.judgedFailures, failureOf(s.role))
	}
	for _, f := range s.Account.Faults {
		var o targetcheck.Outage
		var known bool
		if j.Pooled {
			o, known = s.ProbedOutage(f)
		} else {
			o, known = sampledOutage(s.CheckedRun, f)
		}
		if !known {
			continue
		}
		o.Failure = failureOf(s.role)
		limit := inTimeLimit(slices.Concat(j.given, s.Own))
		if j.Pooled && !s.fatal && s.Counted != nil {
			o.Clients = clientImpact(s.CheckedRun, f, o, limit)
		}
		library, measured := s.Libraries[f.Number]
		switch {
		case s.fatal:
		case measured:
			addLibraries(&o, library, limit)
		default:
			o.LibraryError = s.LibraryError(f.Phase)
		}
		if s.NoFailover() {
			o.Library.MarkUnrecovered()
			o.Remedied.MarkUnrecovered()
			for _, a := range o.AdaptersWithoutLibrary() {
				a.Library.MarkUnrecovered()
			}
		}
		o.PacketsDropped = f.Detail == ramp.PacketsDropped
		_, limited := s.PhaseValue(f.Phase, metric.SendBuffer)
		o.Loopback = s.role.Silent && s.OnLoopback() && !limited
		o.SessionTimeout = cmp.Or(library.SessionTimeout, s.SessionTimeout())
		c.Outages = append(c.Outages, o)
	}
}

// sampledOutage returns the outage that the load saw.
func sampledOutage(r *targetcheck.CheckedRun, f record.Fault) (o targetcheck.Outage, known bool) {
	if f.Recovery == nil || len(r.VoidingFaultImpact(f.Phase)) > 0 {
		return o, false
	}
	ended := f.Recovery.FirstAck != nil
	o = targetcheck.Outage{Run: r.ID, Duration: f.Recovery.Outage}
	o.IsTimeout = ended && !r.NoFailover() && r.OutageSettings().IsOperationTimeout(f.Phase, o.Duration)
	o.AtLeast = !ended || r.NoFailover() || r.NeededLeader(f) && !o.IsTimeout
	if o.AtLeast && f.Lifted > 0 { // the rest is the time that the node took to restart
		o.Duration = min(o.Duration, f.Lifted-f.Injected)
	}
	return o, true
}

// inTimeLimit returns the latency up to which a request counts as served in time: the limit of the target on
// the highest percentile, which nearly all requests meet before the failure.
func inTimeLimit(targets []target.Target) time.Duration {
	limit := load.FailoverStall
	highest := 50.0
	for _, t := range targets {
		if t.Metric.Group == metric.Latency && t.Metric.Percent > highest {
			highest = t.Metric.Percent
			limit = time.Duration(t.Limit)
		}
	}
	return limit
}

func clientImpact(r *targetcheck.CheckedRun, f record.Fault, o targetcheck.Outage, limit time.Duration) *targetcheck.ClientImpact {
	index := slices.IndexFunc(r.Counted.Failovers, func(own evidence.Failover) bool { return own.Fault == f.Number })
	if index < 0 {
		return nil
	}
	clients := r.Counted.Failovers[index]
	impact := &targetcheck.ClientImpact{
		Back:    min(max(lastDisturbed(clients), lastOverdue(r, f.Phase, clients), o.Duration), clients.Observed),
		AtLeast: o.AtLeast || clients.Disrupted > clients.Observed-load.FailoverStall,
		Timeout: r.Setup.Timeout,
		Failed:  clients.Failed,
		Writes:  servedShares(clients.First, clients.Writes, limit),
		InTime:  limit,
	}
	if clients.HasReads {
		impact.WithoutReads = &clients.WithoutReads
		impact.ReadsTimedOut = clients.ReadsTimedOut
	}
	if o.AtLeast {
		return impact
	}
	impact.Hung = clients.Hung
	if lost, known := r.PhaseValue(f.Phase, metric.MembersLost); known {
		members, _ := r.PhaseValue(f.Phase, metric.Members)
		impact.Members = int(members)
		impact.MembersLost = new(int(lost))
	}
	return impact
}

// lastDisturbed returns the end of the last interval in which a request was due that failed or stalled.
func lastDisturbed(clients evidence.Failover) (last time.Duration) {
	for _, timeline := range [][]evidence.Outcomes{clients.Writes, clients.Reads} {
		for i, requests := range timeline {
			due, inTime := requests.CountInTime(int64(load.FailoverStall))
			if inTime < due {
				last = max(last, clients.First+time.Duration(i+1)*evidence.Interval)
			}
		}
	}
	return min(last, clients.Disrupted)
}

// lastOverdue returns the time until which some request hung, less one timeout. A lock may wait for many timeouts,
// and the time at which it was due would hide that. A single request ends that late only if it has waited in the
// load generator, where an application's would have timed out.
func lastOverdue(r *targetcheck.CheckedRun, phase string, clients evidence.Failover) time.Duration {
	if r.Setup.Timeout <= 0 || hasOnlySingleRequests(r.Account.Summaries, phase) {
		return 0
	}
	return clients.Disrupted - r.Setup.Timeout
}

// hasOnlySingleRequests reports whether a phase is known to have no recipes, such as locks.
func hasOnlySingleRequests(summaries []record.Summary, phase string) (known bool) {
	for _, s := range summaries {
		if s.Phase != phase {
			continue
		}
		op, err := sample.ParseOp(s.Op)
		if err != nil || op.Recipe() {
			return false
		}
		known = true
	}
	return known
}

func servedShares(first time.Duration, timeline []evidence.Outcomes, limit time.Duration) (shares []targetcheck.ServedShare) {
	for i, requests := range timeline {
		due, inTime := requests.CountInTime(int64(limit))
		at := first + time.Duration(i)*evidence.Interval
		if due > 0 && at >= timelineStart {
			shares = append(shares, targetcheck.ServedShare{At: at, Share: float64(inTime) / float64(due)})
		}
	}
	return shares
}

// noteTargetedFailures notes the failures to which the targets apply, even if the run omitted them.
func (c *Candidate) noteTargetedFailures(r *targetcheck.CheckedRun, targets []target.Target) {
	for _, t := range targets {
		scope, err := t.Resolve(r.Declared)
		if err != nil {
			continue
		}
		for _, clients := range scope.Clients {
			role := ramp.RoleOf(clients.Phase)
			if role.Failover && !slices.Contains(c.targetedFailures, failureOf(role)) {
				c.targetedFailures = append(c.targetedFailures, failureOf(role))
			}
		}
	}
}

// unjudgedFailures returns the failures that a target needs and no run has had.
func (c *Candidate) unjudgedFailures() []targetcheck.LeaderFailure {
	return moreslices.Filter(c.targetedFailures, func(f targetcheck.LeaderFailure) bool { return !slices.Contains(c.judgedFailures, f) })
}

// failoverResult passes only if every failure to which a target applies has met it.
func (c *Candidate) failoverResult() StepResult {
	result := CapacityStep{Runs: c.Failover}.result()
	if result == StepPass && len(c.unjudgedFailures()) > 0 {
		return StepNotJudged
	}
	return result
}

// failoverWarning returns the first wanted warning about the phases with a failure, or the zero Warning.
func (c *Candidate) failoverWarning(failure targetcheck.LeaderFailure, wanted func(record.Warning) bool) record.Warning {
	for _, r := range c.Runs {
		for _, w := range r.WarningDetails {
			role := ramp.RoleOf(w.Phase)
			if role.Failover && failureOf(role) == failure && wanted(w) {
				return w
			}
		}
	}
	return record.Warning{}
}

// canFail reports whether another run could measure a failure.
func (c *Candidate) canFail(failure targetcheck.LeaderFailure) bool {
	omitted := c.failoverWarning(failure, func(w record.Warning) bool { return w.Code == warning.PhaseOmitted.Code })
	return c.Nodes > 1 && !c.failoverFatal && omitted.Code == ""
}

// failuresLeft returns the failovers that a pooled experiment still wants.
func (c *Candidate) failuresLeft() ramp.Failures {
	repeats := max(c.failureRepeats, 1)
	if !c.canFail(LeaderSilence) { // its time goes to a second crash
		repeats = max(repeats, 2)
	}
	left := func(failure targetcheck.LeaderFailure) int {
		if !c.canFail(failure) {
			return 0
		}
		return repeats - len(c.outagesAfter(failure))
	}
	return ramp.Failures{Crashes: left(LeaderCrash), Silences: left(LeaderSilence)}
}

// awaitsFailover reports whether only a failover that no run has reached keeps the candidate from passing.
func (c *Candidate) awaitsFailover() bool {
	return c.pooled != nil && c.Result == StepNotJudged && c.Stated().Result == StepPass && slices.ContainsFunc(c.unjudgedFailures(), c.canFail)
}

func (c *Candidate) outagesAfter(failure targetcheck.LeaderFailure) []targetcheck.Outage {
	return moreslices.Filter(c.Outages, func(o targetcheck.Outage) bool { return o.Failure == failure })
}

// WorstOutage returns the longest outage after a failure, or nil.
func (c *Candidate) WorstOutage(failure targetcheck.LeaderFailure) *targetcheck.Outage {
	outages := c.outagesAfter(failure)
	if len(outages) == 0 {
		return nil
	}
	return new(slices.MaxFunc(outages, func(a, b targetcheck.Outage) int { return cmp.Compare(a.Duration, b.Duration) }))
}

// survivesFailure reports whether the store's guarantees cover a failed node, and no failover has
// contradicted them.
func (c *Candidate) survivesFailure() bool {
	stayedDown := slices.ContainsFunc(c.Outages, func(o targetcheck.Outage) bool { return o.AtLeast })
	return c.Survives != nil && *c.Survives > 0 && !c.failoverFatal && !stayedDown
}

// disturbedFailover reports whether something outside the store may have prolonged a failover.
func (c *Candidate) disturbedFailover() bool {
	slows := func(w record.Warning) bool { return w.Severity == record.SeverityInvalid && judge.OnlySlows(w) }
	return slices.ContainsFunc(leaderFailures, func(f targetcheck.LeaderFailure) bool { return c.failoverWarning(f, slows).Code != "" })
}
