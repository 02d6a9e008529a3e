package failover

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
)

const (
	// expirySlack allows for servers that expire sessions in batches, as ZooKeeper does once per tick.
	expirySlack = 3 * time.Second
	// LongestObservation limits the wait for a library's clients after the store is back.
	LongestObservation = 2 * time.Minute
	observeEvery       = 50 * time.Millisecond
)

// LibraryRequest holds the arguments of the calls that open and observe a library's clients.
type LibraryRequest struct {
	Members int  `json:"members,omitempty"`
	Silent  bool `json:"silent,omitempty"` // the leader will go silent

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

	// Latencies has the microseconds of the requests that were due at First and after each Every, or NotServed.
	First     time.Duration `json:"first_ns"`
	Every     time.Duration `json:"every_ns"`
	Latencies []int64       `json:"latencies_us"`
}

// NotServed replaces the latency of a request that failed or exceeded the timeout.
const NotServed = -1

// Observation returns how long clients that do not recover are observed after the store is back. By then a
// session that was not renewed has expired, and a client that needs two timeouts has had them.
func Observation(sessionTimeout, timeout time.Duration) time.Duration {
	return min(max(sessionTimeout, 2*timeout)+expirySlack, LongestObservation)
}

// Observe waits until the clients have recovered or their [Observation] is over, and reports on them. It does
// not wait if the store is still down. `present` is [Probe.Present].
func (l *Library) Observe(ctx context.Context, r LibraryRequest, present func(context.Context, string) (bool, error)) (LibraryReport, error) {
	failed := time.Now().Add(-r.Since)
	limit := r.Outage + Observation(l.about.SessionTimeout, l.timeout)
	report := LibraryReport{Library: l.about, Members: len(l.members)}
	for {
		observed := time.Since(failed)
		report.Back = max(l.lastDisruption(failed), r.Outage)
		report.AtLeast = !r.StoreBack || observed < report.Back+load.FailoverCalm
		if !r.StoreBack || !report.AtLeast || observed >= limit {
			break
		}
		select {
		case <-ctx.Done():
			return report, ctx.Err()
		case <-time.After(observeEvery):
		}
	}
	l.countRequests(&report, failed)
	outlasted := time.Since(failed) >= r.Outage+l.about.SessionTimeout+expirySlack
	if len(l.members) > 0 && r.StoreBack && (!report.AtLeast || outlasted) {
		report.MembersLost = l.lostMembers(ctx, present)
	}
	return report, nil
}

// lastDisruption returns the time from the failure to the end of the last request that failed or stalled,
// or until now if a request is still stalled.
func (l *Library) lastDisruption(failed time.Time) (last time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	for n, o := range l.outcomes {
		if !o.ended {
			o.latency = now.Sub(l.due(n))
		}
		if o.ended && !o.served || o.latency > load.FailoverStall {
			last = max(last, l.due(n).Add(o.latency).Sub(failed))
		}
	}
	return last
}

// countRequests stops at the first request in flight. Of the later ones, only the quick have ended.
func (l *Library) countRequests(report *LibraryReport, failed time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	report.First = l.began.Sub(failed)
	report.Every = requestEvery
	for n, o := range l.outcomes {
		if !o.ended {
			return
		}
		latency := o.latency.Microseconds()
		if !o.served {
			latency = NotServed
		}
		report.Latencies = append(report.Latencies, latency)
		due := l.due(n).Sub(failed)
		if due < 0 || due > report.Back {
			continue
		}
		report.Requests++
		if !o.served {
			report.Failed++
		}
	}
}

// lostMembers counts the keys that are gone, or that will expire because the library has given them up. It
// returns nil if a key cannot be read, or if this process may have missed a renewal.
func (l *Library) lostMembers(ctx context.Context, present func(context.Context, string) (bool, error)) *int {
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
	if lost > 0 && l.paused >= l.about.SessionTimeout/3 {
		return nil
	}
	return &lost
}
