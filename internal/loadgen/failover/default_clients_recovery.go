package failover

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	// expirySlack allows for servers that expire sessions in batches, as ZooKeeper does once per tick.
	expirySlack = 3 * time.Second
	// LongestObservation limits the wait for a library's clients after the store is back.
	LongestObservation = 2 * time.Minute
	observeEvery       = 50 * time.Millisecond
	// remedyObservation is the least wait for clients with a remedy. They are expected to recover, but those of
	// nats.go can take over 30 s.
	remedyObservation = 45 * time.Second
)

// LibraryRequest holds the arguments of the calls that open and observe a library's clients.
type LibraryRequest struct {
	Members int  `json:"members,omitempty"`
	Silent  bool `json:"silent,omitempty"` // the leader will go silent

	Adapters []adapter.Program `json:"adapters,omitempty"`

	// RunTime is the time since the run start at which a request arrives, unless it is delayed. It is 0 before 0.12.0.
	RunTime time.Duration `json:"run_time_ns,omitempty"`

	Since     time.Duration `json:"since_ns,omitempty"` // the failure
	Outage    time.Duration `json:"outage_ns,omitempty"`
	StoreBack bool          `json:"store_back,omitempty"` // the outage has ended
}

// LibraryReport describes a library's clients in one failover. It is archived as the detail of an event,
// which migrations/README.md describes. Its times are relative to the failure.
type LibraryReport struct {
	driver.Library
	Fault       int           `json:"fault"` // its number in the run; benchctl sets it
	Back        time.Duration `json:"back_ns"`
	AtLeast     bool          `json:"at_least,omitempty"`
	Requests    int64         `json:"requests"`
	Failed      int64         `json:"failed"`
	Members     int           `json:"members,omitempty"`
	MembersLost *int          `json:"members_lost,omitempty"`

	// BackIsDue means that Back is when the last disturbed request was due. Before 0.9.0, it was when that
	// request ended: see [LibraryReport.Correct].
	BackIsDue bool `json:"back_is_due,omitempty"`
	// HasBaseline means that the fault waited for the [Baseline]; benchctl sets it.
	HasBaseline bool `json:"has_baseline,omitempty"`
	// BaselineError is the error of the last request that failed before the fault: see [LibraryReport.Unmeasured].
	BaselineError string `json:"baseline_error,omitempty"`
	// LeaderAccepted means that the silent leader still accepted connections.
	LeaderAccepted bool           `json:"leader_accepted,omitempty"`
	Remedied       *LibraryReport `json:"with_remedy,omitempty"`
	RemedyError    string         `json:"remedy_error,omitempty"`
	// Adapters are the other libraries that met the same failure, in the user's order.
	Adapters []AdapterReport `json:"adapters,omitempty"`

	// Latencies has the microseconds of the requests that were due at First and after each Every, or NotServed.
	First     time.Duration `json:"first_ns"`
	Every     time.Duration `json:"every_ns"`
	Latencies []int64       `json:"latencies_us"`
}

// AdapterReport describes the clients that an adapter supplied in one failover.
type AdapterReport struct {
	Adapter string         `json:"adapter"`         // as the user named it
	Error   string         `json:"error,omitempty"` // why it was not measured
	Report  *LibraryReport `json:"report,omitempty"`
}

// NotServed replaces the latency of a request that failed or exceeded the timeout.
const NotServed = -1

// Observation returns how long clients that do not recover are observed after the store is back. By then a
// session that was not renewed has expired, and a client that needs two timeouts has had them.
func Observation(sessionTimeout, timeout time.Duration) time.Duration {
	return min(max(sessionTimeout, 2*timeout)+expirySlack, LongestObservation)
}

func (l *Library) observeAfter(ctx context.Context, r LibraryRequest, failed time.Time, present presence) (LibraryReport, error) {
	report, err := l.observe(ctx, r, failed, 0, present)
	report.LeaderAccepted = l.leaderAccepts.Load()
	if l.remedyError != nil {
		report.RemedyError = l.remedyError.Error()
	}
	if err != nil || l.remedied == nil {
		return report, err
	}
	remedied, err := l.remedied.observe(ctx, r, failed, remedyObservation, present)
	report.Remedied = &remedied
	return report, err
}

func (l *Library) observe(ctx context.Context, r LibraryRequest, failed time.Time, minObservation time.Duration, present presence) (LibraryReport, error) {
	report, err := l.awaitRecovery(ctx, r, failed, minObservation)
	if err != nil {
		return report, err
	}
	outlasted := time.Since(failed) >= r.Outage+l.about.SessionTimeout+expirySlack
	recovered := !report.AtLeast
	if len(l.members) > 0 && r.StoreBack && (recovered || outlasted) {
		report.MembersLost = l.lostMembers(ctx, present)
	}
	return report, nil
}

func (l *Library) awaitRecovery(ctx context.Context, r LibraryRequest, failed time.Time, minObservation time.Duration) (LibraryReport, error) {
	limit := r.Outage + max(Observation(l.about.SessionTimeout, l.timeout), minObservation)
	report := LibraryReport{Library: l.about, Members: len(l.members), BackIsDue: true}
	for {
		observed := time.Since(failed)
		due, ended := l.lastDisruption(failed)
		settled := observed >= max(ended, r.Outage)+load.FailoverCalm
		report.Back = max(due, r.Outage)
		// Disturbed requests may still wait for their timeout, while all later ones are served.
		servedSinceBack := observed >= report.Back+load.FailoverStall+load.FailoverCalm
		report.AtLeast = !r.StoreBack || !settled && !servedSinceBack
		if !r.StoreBack || settled || observed >= limit {
			break
		}
		select {
		case <-ctx.Done():
			return report, ctx.Err()
		case <-time.After(observeEvery):
		}
	}
	l.noteLatencies(&report, failed)
	report.countRequests()
	report.BaselineError = l.baselineError(failed)
	return report, nil
}

// lastDisruption returns the latest times after the failure at which a request that failed or stalled was due,
// and at which one ended. A request that is still stalled ends now.
func (l *Library) lastDisruption(failed time.Time) (due, ended time.Duration) {
	return l.lastDisruptionExcept(failed, func(time.Time) bool { return false })
}

func (l *Library) lastDisruptionExcept(failed time.Time, excused func(due time.Time) bool) (due, ended time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	for n, o := range l.outcomes {
		if !o.ended {
			o.latency = now.Sub(l.due(n))
		}
		disrupted := o.ended && !o.served || o.latency > load.FailoverStall
		if disrupted && !excused(l.due(n)) {
			due = l.due(n).Sub(failed)
			ended = max(ended, due+o.latency)
		}
	}
	return due, ended
}

// noteLatencies adds the latencies to the report, up to the first request in flight. Later requests would
// bias the report, because only the quick ones have ended.
func (l *Library) noteLatencies(report *LibraryReport, failed time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	report.First = l.began.Sub(failed)
	report.Every = requestEvery
	for _, o := range l.outcomes {
		if !o.ended {
			return
		}
		latency := o.latency.Microseconds()
		if !o.served {
			latency = NotServed
		}
		report.Latencies = append(report.Latencies, latency)
	}
}

// Due returns the time after the failure at which one of the Latencies was due.
func (r *LibraryReport) Due(request int) time.Duration {
	return r.First + time.Duration(request)*r.Every
}

// countRequests counts the requests that were due between the failure and Back.
func (r *LibraryReport) countRequests() {
	r.Requests = 0
	r.Failed = 0
	for n, latency := range r.Latencies {
		if r.Due(n) < 0 || r.Due(n) > r.Back {
			continue
		}
		r.Requests++
		if latency == NotServed {
			r.Failed++
		}
	}
}

// Correct recomputes Back for a report from before 0.9.0: see BackIsDue. `outage` is the store's outage.
func (r *LibraryReport) Correct(outage time.Duration) {
	if r.BackIsDue || len(r.Latencies) == 0 {
		return
	}
	r.BackIsDue = true
	r.Back = outage
	for n, latency := range r.Latencies {
		if latency == NotServed || latency > load.FailoverStall.Microseconds() {
			r.Back = max(r.Back, r.Due(n))
		}
	}
	r.countRequests()
}

// lostMembers counts the keys that are gone, or that will expire because the library has given them up. It
// returns nil if a key cannot be read, or if this process may have missed a renewal.
func (l *Library) lostMembers(ctx context.Context, present presence) *int {
	lost := 0
	for number, member := range l.members {
		found, err := present(ctx, l.memberKey(number))
		if err != nil {
			return nil
		}
		if !found || member.Expired() {
			lost++
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if lost > 0 && l.paused >= l.about.SessionTimeout/3 { // libraries renew a session after a third of its timeout
		return nil
	}
	return &lost
}
