package targetcheck

import "time"

// This file has the types that describe a leader's failure. Package sizing fills most of them.

// LeaderFailure is a way in which a leader fails.
type LeaderFailure string

// Outage is the longest time without an acknowledged write after the leader failed. In a pooled
// experiment, it is that of a client that retries promptly.
type Outage struct {
	Run      int64
	Failure  LeaderFailure
	Duration time.Duration
	// AtLeast means that writes did not resume while the old leader was down.
	AtLeast bool
	// IsTimeout means that the outage reflects the operation timeout rather than the store.
	IsTimeout bool
	// Clients is nil unless the experiment is pooled and the run has its evidence or its samples.
	Clients *ClientImpact
	// Library is nil unless the driver can open clients as the store's own library sets them up.
	Library *LibraryImpact
	// Remedied describes a second group of such clients, which have the library's remedy, or is nil.
	Remedied *LibraryImpact
	// LibraryError says why there is no result for the library's clients, although the driver has them.
	LibraryError string
	// RemedyError says the same of the clients with the remedy.
	RemedyError string
	// Adapters has the other libraries if the driver's own was not measured. Otherwise its result has them.
	Adapters *[]AdapterImpact
	// PacketsDropped means that the silent leader ignored all packets, as a machine without power does.
	// Otherwise it was a frozen process, whose kernel still acknowledged them.
	PacketsDropped bool
	// LeaderAccepted means that such a frozen process is known to have accepted new connections too.
	LeaderAccepted bool
	// Loopback means that the leader went silent on a loopback interface, whose large socket buffers benchctl could not limit.
	// They can prolong the clients' recovery.
	Loopback bool
	// SessionTimeout is that of the members' ephemeral keys, or 0 if it is not known.
	SessionTimeout time.Duration
}

// AdapterImpact describes the clients that an adapter supplied in one failover.
type AdapterImpact struct {
	Adapter string // as the user named it
	// Library is nil if the clients were not measured, and Error then has the cause.
	Library *LibraryImpact
	Error   string
}

// LibraryImpact describes what the clients of one library went through in one failover. They have
// all endpoints, and reconnect only as the library does.
type LibraryImpact struct {
	Name string // with its version, such as "clientv3 3.7.4"
	// Settings names the departures from the library's defaults, such as "keep-alive pings every 10s".
	Settings string
	// Remedy is the client setting that helps, in the library's own terms, and RemedyOption has the values of
	// --option that measure it, separated by spaces. Both are empty if the driver knows none, or if it is in use.
	Remedy       string
	RemedyOption string
	// Caveat says how applications may fare differently, such as with another library.
	Caveat string
	// Rate is the number of requests per second that the clients sent in all.
	Rate float64
	// Back is the time from the failure until the last request that failed or stalled was due.
	Back time.Duration
	// AtLeast means that the clients had not recovered when the observation ended, after Back.
	AtLeast bool
	// Failed of the Requests that were due between the failure and Back were not served within the timeout.
	Requests int64
	Failed   int64
	// MembersLost of the Members lost their ephemeral key. It is nil if that is unknown.
	Members     int
	MembersLost *int
	// Adapters has the other libraries that met the same failure, in the user's order. Only an outage's own
	// library has them.
	Adapters []AdapterImpact

	// Served is the timeline of the requests that were served in time.
	Served []ServedShare
	// Stall is the longest time in which no client got an answer. Unlike Served, it does not depend on a target.
	Stall time.Duration
}

// ClientImpact describes what the clients of the stated load went through in one failover.
type ClientImpact struct {
	// Back is the time from the failure until the last request that failed or stalled was due, or until
	// one timeout before it ended if that is later.
	Back time.Duration
	// AtLeast means that the clients did not recover while the old leader was down.
	AtLeast bool
	Timeout time.Duration
	Failed  int64
	// Hung counts the requests that waited for their timeout although the store was back.
	Hung int64
	// WithoutReads is the longest time without a served read, or nil if the load has no reads.
	WithoutReads  *time.Duration
	ReadsTimedOut int64
	// MembersLost of the Members lost their ephemeral key. It is nil if that is unknown.
	Members     int
	MembersLost *int

	// Writes is the timeline of the writes that were served within InTime.
	Writes []ServedShare
	InTime time.Duration
}

// ServedShare is the fraction of the requests due in a short interval that were served in time.
type ServedShare struct {
	At    time.Duration // the start of the interval, relative to the failure
	Share float64
}

// MarkUnrecovered keeps the return of the old leader from counting as the recovery of some clients, which may be nil.
func (l *LibraryImpact) MarkUnrecovered() {
	if l == nil {
		return
	}
	l.AtLeast = true
	for _, a := range l.Adapters {
		a.Library.MarkUnrecovered()
	}
}

// AdapterImpacts returns the effect of the failure on the clients of each adapter.
func (o Outage) AdapterImpacts() []AdapterImpact {
	if o.Library == nil {
		return o.AdaptersWithoutLibrary()
	}
	return o.Library.Adapters
}

// AdaptersWithoutLibrary reads [Outage.Adapters], which is a pointer so that outages stay comparable.
func (o Outage) AdaptersWithoutLibrary() []AdapterImpact {
	if o.Adapters == nil {
		return nil
	}
	return *o.Adapters
}
