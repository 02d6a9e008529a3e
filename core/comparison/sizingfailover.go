package comparison

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/execution/evidence"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file collects the failovers of a sizing experiment.

// LeaderFailure is a way in which a leader fails.
type LeaderFailure string

// The failures of a leader.
const (
	LeaderCrash   LeaderFailure = "crash"   // its process dies, which closes its connections
	LeaderSilence LeaderFailure = "silence" // it stops answering, as when its machine loses power
)

var leaderFailures = []LeaderFailure{LeaderCrash, LeaderSilence}

func failureOf(role sizing.Role) LeaderFailure {
	if role.Silent {
		return LeaderSilence
	}
	return LeaderCrash
}

// Outage is the longest time without an acknowledged write after the leader failed. In a pooled
// experiment, it is that of a client that retries promptly.
type Outage struct {
	Run      int64         `json:"run"`
	Failure  LeaderFailure `json:"failure,omitempty"`
	Duration time.Duration `json:"duration_ns"`
	// AtLeast means that writes did not resume while the old leader was down.
	AtLeast bool `json:"at_least,omitempty"`
	// IsTimeout means that the outage reflects the operation timeout rather than the store.
	IsTimeout bool `json:"is_timeout,omitempty"`
	// Clients is nil unless the experiment is pooled and the run has its evidence or its samples.
	Clients *ClientImpact `json:"clients,omitempty"`
	// Library is nil unless the driver can open clients as the store's own library sets them up.
	Library *LibraryImpact `json:"library,omitempty"`
	// Remedied describes a second group of such clients, which have the library's remedy, or is nil.
	Remedied *LibraryImpact `json:"library_with_remedy,omitempty"`
	// LibraryError says why there is no result for the library's clients, although the driver has them.
	LibraryError string `json:"library_error,omitempty"`
	// RemedyError says the same of the clients with the remedy.
	RemedyError string `json:"remedy_error,omitempty"`
	// Adapters has the other libraries if the driver's own was not measured. Otherwise its result has them.
	Adapters *[]AdapterImpact `json:"adapters,omitempty"`
	// PacketsDropped means that the silent leader ignored all packets, as a machine without power does.
	// Otherwise it was a frozen process, whose kernel still acknowledged them.
	PacketsDropped bool `json:"packets_dropped,omitempty"`
	// LeaderAccepted means that such a frozen process is known to have accepted new connections too.
	LeaderAccepted bool `json:"leader_accepted,omitempty"`
	// Loopback means that the leader went silent on a loopback interface, whose large socket buffers can prolong the clients' recovery.
	Loopback bool `json:"loopback,omitempty"`
	// SessionTimeout is that of the members' ephemeral keys, or 0 if it is not known.
	SessionTimeout time.Duration `json:"session_timeout_ns,omitempty"`
}

// AdapterImpact describes the clients that an adapter supplied in one failover.
type AdapterImpact struct {
	Adapter string `json:"adapter"` // as the user named it
	// Library is nil if the clients were not measured, and Error then has the cause.
	Library *LibraryImpact `json:"library,omitempty"`
	Error   string         `json:"error,omitempty"`
}

// LibraryImpact describes what the clients of one library went through in one failover. They have
// all endpoints, and reconnect only as the library does.
type LibraryImpact struct {
	Name string `json:"name"` // with its version, such as "clientv3 3.7.4"
	// Settings names the departures from the library's defaults, such as "keep-alive pings every 10s".
	Settings string `json:"settings,omitempty"`
	// Remedy is the client setting that helps, in the library's own terms, and RemedyOption has the values of
	// --option that measure it, separated by spaces. Both are empty if the driver knows none, or if it is in use.
	Remedy       string `json:"remedy,omitempty"`
	RemedyOption string `json:"remedy_option,omitempty"`
	// Caveat says how applications may fare differently, such as with another library.
	Caveat string `json:"caveat,omitempty"`
	// Rate is the number of requests per second that the clients sent in all.
	Rate float64 `json:"rate,omitempty"`
	// Back is the time from the failure until the last request that failed or stalled was due.
	Back time.Duration `json:"back_ns"`
	// AtLeast means that the clients had not recovered when the observation ended, after Back.
	AtLeast bool `json:"at_least,omitempty"`
	// Failed of the Requests that were due between the failure and Back were not served within the timeout.
	Requests int64 `json:"requests"`
	Failed   int64 `json:"failed"`
	// MembersLost of the Members lost their ephemeral key. It is nil if that is unknown.
	Members     int  `json:"members,omitempty"`
	MembersLost *int `json:"members_lost,omitempty"`
	// Adapters has the other libraries that met the same failure, in the user's order. Only an outage's own
	// library has them.
	Adapters []AdapterImpact `json:"adapters,omitempty"`

	// Served is the timeline of the requests that were served in time.
	Served []ServedShare `json:"-"`
	// Stall is the longest time in which no client got an answer. Unlike Served, it does not depend on a target.
	Stall time.Duration `json:"-"`
}

// ClientImpact describes what the clients of the stated load went through in one failover.
type ClientImpact struct {
	// Back is the time from the failure until the last request that failed or stalled was due.
	Back time.Duration `json:"back_ns"`
	// AtLeast means that the clients did not recover while the old leader was down.
	AtLeast bool          `json:"at_least,omitempty"`
	Timeout time.Duration `json:"timeout_ns"`
	Failed  int64         `json:"failed"`
	// Hung counts the requests that waited for their timeout although the store was back.
	Hung int64 `json:"hung"`
	// WithoutReads is the longest time without a served read, or nil if the load has no reads.
	WithoutReads  *time.Duration `json:"without_reads_ns,omitempty"`
	ReadsTimedOut int64          `json:"reads_timed_out,omitempty"`
	// MembersLost of the Members lost their ephemeral key. It is nil if that is unknown.
	Members     int  `json:"members,omitempty"`
	MembersLost *int `json:"members_lost,omitempty"`

	// Writes and Reads are the timelines of the requests that were served within InTime.
	Writes, Reads []ServedShare `json:"-"`
	InTime        time.Duration `json:"-"`
}

// timelineStart gives all timelines the same start, although a failure may wait for the clients of a library.
const timelineStart = -2 * time.Second

// ServedShare is the fraction of the requests due in a short interval that were served in time.
type ServedShare struct {
	At    time.Duration // the start of the interval, relative to the failure
	Share float64
}

// noteFailover notes a step in which the leader failed. `run` is its result for the targets that apply to it.
func (j sizingJudge) noteFailover(c *Candidate, s sizingStep, run CapacityRun, targeted bool) {
	c.failoverFatal = c.failoverFatal || s.fatal
	if targeted || s.fatal {
		c.Failover = append(c.Failover, run)
		c.judgedFailures = append(c.judgedFailures, failureOf(s.role))
	}
	for _, f := range s.account.Faults {
		outageOf := s.sampledOutage
		if j.Pooled {
			outageOf = s.probedOutage
		}
		o, known := outageOf(f)
		if !known {
			continue
		}
		o.Failure = failureOf(s.role)
		limit := inTimeLimit(slices.Concat(j.given, s.own))
		if j.Pooled && !s.fatal && s.counted != nil {
			o.Clients = s.clientImpact(f, o, limit)
		}
		library, measured := s.libraries[f.Number]
		switch {
		case s.fatal:
		case measured:
			o.addLibraries(library, limit)
		default:
			o.LibraryError = s.libraryError(f.Phase)
		}
		if s.noFailover() {
			o.Library.markUnrecovered()
			o.Remedied.markUnrecovered()
			for _, a := range o.adaptersWithoutLibrary() {
				a.Library.markUnrecovered()
			}
		}
		o.PacketsDropped = f.Detail == sizing.PacketsDropped
		o.Loopback = s.role.Silent && s.onLoopback()
		o.SessionTimeout = cmp.Or(library.SessionTimeout, s.Setup.Duration(driver.OptionSessionTimeout))
		c.Outages = append(c.Outages, o)
	}
}

// markUnrecovered keeps the return of the old leader from counting as the recovery of some clients, which may be nil.
func (l *LibraryImpact) markUnrecovered() {
	if l == nil {
		return
	}
	l.AtLeast = true
	for _, a := range l.Adapters {
		a.Library.markUnrecovered()
	}
}

// sampledOutage returns the outage that the load saw.
func (r *targetRun) sampledOutage(f record.Fault) (o Outage, known bool) {
	if f.Recovery == nil || len(r.voidingFaultImpact(f.Phase)) > 0 {
		return o, false
	}
	ended := f.Recovery.FirstAck != nil
	o = Outage{Run: r.ID, Duration: f.Recovery.Outage}
	o.IsTimeout = ended && !r.noFailover() && r.outageSettings().isOperationTimeout(f.Phase, o.Duration)
	o.AtLeast = !ended || r.noFailover() || r.neededLeader(f) && !o.IsTimeout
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

func (r *targetRun) clientImpact(f record.Fault, o Outage, limit time.Duration) *ClientImpact {
	index := slices.IndexFunc(r.counted.Failovers, func(own evidence.Failover) bool { return own.Fault == f.Number })
	if index < 0 {
		return nil
	}
	clients := r.counted.Failovers[index]
	impact := &ClientImpact{
		Back:    min(max(lastDisturbed(clients), o.Duration), clients.Observed),
		AtLeast: o.AtLeast || clients.Disrupted > clients.Observed-load.FailoverStall,
		Timeout: r.Setup.Timeout,
		Failed:  clients.Failed,
		Writes:  servedShares(clients.First, clients.Writes, limit),
		Reads:   servedShares(clients.First, clients.Reads, limit),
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
	if lost, known := r.phaseValue(f.Phase, metric.MembersLost); known {
		members, _ := r.phaseValue(f.Phase, metric.Members)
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

func servedShares(first time.Duration, timeline []evidence.Outcomes, limit time.Duration) (shares []ServedShare) {
	for i, requests := range timeline {
		due, inTime := requests.CountInTime(int64(limit))
		at := first + time.Duration(i)*evidence.Interval
		if due > 0 && at >= timelineStart {
			shares = append(shares, ServedShare{At: at, Share: float64(inTime) / float64(due)})
		}
	}
	return shares
}

// noteTargetedFailures notes the failures to which the targets apply, even if the run omitted them.
func (c *Candidate) noteTargetedFailures(r *targetRun, targets []target.Target) {
	for _, t := range targets {
		scope, err := t.Resolve(r.declared)
		if err != nil {
			continue
		}
		for _, clients := range scope.Clients {
			role := sizing.RoleOf(clients.Phase)
			if role.Failover && !slices.Contains(c.targetedFailures, failureOf(role)) {
				c.targetedFailures = append(c.targetedFailures, failureOf(role))
			}
		}
	}
}

// unjudgedFailures returns the failures that a target needs and no run has had.
func (c *Candidate) unjudgedFailures() []LeaderFailure {
	return slices.DeleteFunc(slices.Clone(c.targetedFailures), func(f LeaderFailure) bool { return slices.Contains(c.judgedFailures, f) })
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
func (c *Candidate) failoverWarning(failure LeaderFailure, wanted func(record.Warning) bool) record.Warning {
	for _, r := range c.runs {
		for _, w := range r.WarningDetails {
			role := sizing.RoleOf(w.Phase)
			if role.Failover && failureOf(role) == failure && wanted(w) {
				return w
			}
		}
	}
	return record.Warning{}
}

// canFail reports whether another run could measure a failure.
func (c *Candidate) canFail(failure LeaderFailure) bool {
	omitted := c.failoverWarning(failure, func(w record.Warning) bool { return w.Code == warning.PhaseOmitted.Code })
	return c.Nodes > 1 && !c.failoverFatal && omitted.Code == ""
}

// failuresLeft returns the failovers that a pooled experiment still wants.
func (c *Candidate) failuresLeft() sizing.Failures {
	repeats := max(c.failureRepeats, 1)
	if !c.canFail(LeaderSilence) { // its time goes to a second crash
		repeats = max(repeats, 2)
	}
	left := func(failure LeaderFailure) int {
		if !c.canFail(failure) {
			return 0
		}
		return repeats - len(c.outagesAfter(failure))
	}
	return sizing.Failures{Crashes: left(LeaderCrash), Silences: left(LeaderSilence)}
}

// awaitsFailover reports whether only a failover that no run has reached keeps the candidate from passing.
func (c *Candidate) awaitsFailover() bool {
	return c.pooled != nil && c.Result == StepNotJudged && c.Stated().Result == StepPass && slices.ContainsFunc(c.unjudgedFailures(), c.canFail)
}

func (c *Candidate) outagesAfter(failure LeaderFailure) []Outage {
	return slices.DeleteFunc(slices.Clone(c.Outages), func(o Outage) bool { return o.Failure != failure })
}

// WorstOutage returns the longest outage after a failure, or nil.
func (c *Candidate) WorstOutage(failure LeaderFailure) *Outage {
	outages := c.outagesAfter(failure)
	if len(outages) == 0 {
		return nil
	}
	return new(slices.MaxFunc(outages, func(a, b Outage) int { return cmp.Compare(a.Duration, b.Duration) }))
}

// survivesFailure reports whether the store's guarantees cover a failed node, and no failover has
// contradicted them.
func (c *Candidate) survivesFailure() bool {
	stayedDown := slices.ContainsFunc(c.Outages, func(o Outage) bool { return o.AtLeast })
	return c.Survives != nil && *c.Survives > 0 && !c.failoverFatal && !stayedDown
}

// disturbedFailover reports whether something outside the store may have prolonged a failover.
func (c *Candidate) disturbedFailover() bool {
	slows := func(w record.Warning) bool { return w.Severity == record.SeverityInvalid && gate.OnlySlows(w) }
	return slices.ContainsFunc(leaderFailures, func(f LeaderFailure) bool { return c.failoverWarning(f, slows).Code != "" })
}
