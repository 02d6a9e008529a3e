package targetcheck

import "time"

// This file has the types that describe a leader's failure. Package sizing fills most of them.

// LeaderFailure is a way in which a leader fails.
type LeaderFailure string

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
	// Loopback means that the leader went silent on a loopback interface, whose large socket buffers benchctl could not limit.
	// They can prolong the clients' recovery.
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
	// Back is the time from the failure until the last request that failed or stalled was due, or until
	// one timeout before it ended if that is later.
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
