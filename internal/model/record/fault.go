package record

import "time"

// Fault describes an injected fault and its impact.
type Fault struct {
	RunID    int64         `json:"-"`
	Number   int           `json:"number"` // in the run, from 0
	Phase    string        `json:"phase"`
	Action   string        `json:"action"`           // such as kill
	Target   string        `json:"target,omitempty"` // the planned target, such as leader
	Nodes    []string      `json:"nodes"`            // the affected nodes
	Detail   string        `json:"detail,omitempty"` // the magnitude, such as a delay
	Injected time.Duration `json:"injected_ns"`      // start of the injection, as an offset from the run start
	// start of the reversal, such as restoring links or restarting a node; 0 if it never began, and for maintenance operations
	Lifted   time.Duration `json:"lifted_ns,omitempty"`
	Undone   time.Duration `json:"undone_ns,omitempty"` // when the fault was over and its nodes were ready again; 0 if that never happened
	Recovery *Recovery     `json:"recovery,omitempty"`  // nil if the samples are insufficient

	// A fault has at most one of the next three periods, depending on its action. 0 means none.
	Restart time.Duration `json:"restart_ns,omitempty"`  // from starting the nodes again until they served clients
	CatchUp time.Duration `json:"catch_up_ns,omitempty"` // from starting an empty member until it had caught up
	Stall   time.Duration `json:"stall_ns,omitempty"`    // the longest wait for a write during a maintenance operation
	// Unended means that the period never ended, so its value is a lower bound.
	Unended bool `json:"unended,omitempty"`
	// Unmeasured says why the period could not be measured.
	Unmeasured string `json:"unmeasured,omitempty"`
	// EndsPhase means that the phase lasted only until its faults were over, which is too early
	// to see throughput recover.
	EndsPhase bool `json:"ends_phase,omitempty"`

	// Held means that the fault lasted until after writes resumed, or else until its limit. Like StoreOutage, it is
	// stored as a value of the phase.
	Held bool `json:"held,omitempty"`
	// StoreOutage is the time after which the probe of a held fault could write again, or 0 if it never could.
	StoreOutage time.Duration `json:"-"`
}

// NoFailover reports whether writes did not resume for as long as the fault was held. The times and
// counts of its impact then only tell how long benchctl waited.
func (f Fault) NoFailover() bool {
	return f.Held && f.StoreOutage == 0 && f.Recovery != nil && f.Recovery.FirstAck == nil
}

// FillsPhase reports whether the fault decided how long its phase lasted, which may then consist mostly of the outage.
func (f Fault) FillsPhase() bool { return f.EndsPhase || f.Held }

// Probed reports whether the probe bounds the fault's outage, so that no timeout of the load has prolonged it.
func (f Fault) Probed() bool {
	return f.StoreOutage > 0 && f.Recovery != nil && f.Recovery.FirstAck != nil && f.Recovery.Outage <= f.StoreOutage
}

// Recovery is a fault's impact on clients. It is computed from the samples up to the next
// fault or the end of the phase. A write is any operation that modifies the store.
type Recovery struct {
	Outage       time.Duration `json:"outage_ns"`        // the longest time in which load was sent and no write was acknowledged
	ThreadOutage time.Duration `json:"thread_outage_ns"` // the longest time in which a single thread had no write acknowledged
	OutageBefore time.Duration `json:"outage_before_ns"` // the longest outage before the injection, for comparison
	// time from the injection to the first acknowledgement of a write that began after the injection; nil if there was none, or if the
	// outage lasted until the end of the phase
	FirstAck  *time.Duration `json:"first_ack_ns,omitempty"`
	Recovered *time.Duration `json:"recovered_ns,omitempty"` // time from the injection until throughput recovered; nil if it did not, or if unknown
	// successful operations per second before the fault; 0 if the fault came too early to measure it
	RateBefore      float64 `json:"rate_before"`
	LostOps         float64 `json:"lost_ops"`         // shortfall of operations relative to RateBefore, until throughput recovered
	Failed          int64   `json:"failed"`           // operations that had no effect
	Unknown         int64   `json:"unknown"`          // writes with an unknown outcome, because they timed out or the store was unavailable
	Reads           int64   `json:"reads"`            // successful reads during the outage
	SessionsLost    int64   `json:"sessions_lost"`    // connections that broke
	SessionsExpired int64   `json:"sessions_expired"` // sessions that the store expired
	// The watch fields describe the delivery of watch events. They are nil if there were
	// no watchers.
	WatchesMissed    *int64         `json:"watches_missed,omitempty"`        // guaranteed events that were never delivered
	WatchesLate      *int64         `json:"watches_late,omitempty"`          // events delayed longer than any event before the injection
	WatchDelay       *time.Duration `json:"watch_delay_ns,omitempty"`        // the longest time from a write's acknowledgement to its event
	WatchDelayBefore *time.Duration `json:"watch_delay_before_ns,omitempty"` // the same before the injection
	// p99 latency before the injection; the maximum if there were fewer than 100 operations, and 0 if there were none
	P99Before time.Duration `json:"p99_before_ns"`
	P99During time.Duration `json:"p99_during_ns"` // p99 latency of the operations affected by the fault, until throughput recovered
	P99After  time.Duration `json:"p99_after_ns,omitempty"`
}
