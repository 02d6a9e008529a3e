package load

import (
	"cmp"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// Phase is a part of a load. Exactly one of the fields For, Ops (or TotalOps) and Fill
// determines when it ends.
type Phase struct {
	Name   string        `json:"name"`
	Warmup bool          `json:"warmup,omitempty"`
	Mix    []Share       `json:"mix"`
	For    time.Duration `json:"for_ns,omitempty"` // ends after this time
	Ops    int64         `json:"ops,omitempty"`    // ends after this many operations per thread
	Fill   bool          `json:"fill,omitempty"`   // ends when every key of the shared space has been created

	// Bulk marks a fill that must create every key: see [Load.Bulk].
	Bulk bool `json:"bulk,omitempty"`
	// Optional lets benchctl omit the phase where its faults cannot be injected.
	Optional bool `json:"-"`

	// Climbs lets the load generator skip the phase if the latest measured phase has missed one of
	// [Load.ClimbLimits], or has left requests unanswered.
	Climbs bool `json:"climbs,omitempty"`

	// TotalOps ends the phase after this many operations of all threads together. It takes
	// precedence over Ops: see [Load.WithThreads].
	TotalOps int64 `json:"total_ops,omitempty"`
	// TimeLimit ends a phase that has not reached its operation count by then.
	TimeLimit time.Duration `json:"time_limit_ns,omitempty"`

	// UntilRecovered, if set, makes For the minimum duration of a phase with faults. The phase
	// goes on until its faults are over and a write was acknowledged, but at most this long.
	UntilRecovered time.Duration `json:"until_recovered_ns,omitempty"`
	// Failover marks a phase with UntilRecovered whose one fault takes the leader down. The leader stays
	// down until the store and then all threads have recovered. PlannedFault.For limits the wait for the store.
	// A sizing adds such phases, and a workload gets one through [Phase.Hold].
	Failover bool `json:"failover,omitempty"`

	// Auto, if set, ends a warm-up as soon as performance is steady. The field For is then
	// the maximum duration.
	Auto *Auto `json:"auto,omitempty"`

	// Think is the pause between a thread's operations in a closed loop. Setting Rate
	// makes the loop open: operations start on a schedule instead.
	Think    time.Duration `json:"think_ns,omitempty"`
	Rate     float64       `json:"rate,omitempty"`    // arrivals per second
	RateTo   float64       `json:"rate_to,omitempty"` // rate at the end of a ramp
	Per      Per           `json:"per,omitempty"`
	Arrivals Process       `json:"arrivals,omitempty"`
	Steps    int           `json:"steps,omitempty"`     // number of ramp steps, or of rates that a search tries
	Active   int           `json:"active,omitempty"`    // number of active threads; 0 means all
	ActiveTo int           `json:"active_to,omitempty"` // active threads at the end of a ramp
	Until    *Bound        `json:"until,omitempty"`     // search for the highest rate that meets this target

	KeysPerTransaction int `json:"keys_per_transaction,omitempty"` // set only if the mix has transaction or multi
	Watchers           int `json:"watchers,omitempty"`             // sessions that watch the shared keys during the phase

	Limit    int           `json:"limit,omitempty"`     // most keys that a range reads; 0 means all
	PageSize int           `json:"page_size,omitempty"` // most keys in one request of a range; 0 means all
	TTL      time.Duration `json:"ttl_ns,omitempty"`    // lifetime of leased keys; 0 means DefaultTTL

	// InFlight is the number of threads that share a session. Sessions last for the whole
	// run, so use [Load.InFlight] instead of reading this field.
	InFlight int `json:"in_flight,omitempty"`

	// CompactEvery is the interval at which the store's history is compacted; 0 means never.
	CompactEvery time.Duration `json:"compact_every_ns,omitempty"`

	// LiveClients is the number of extra sessions that each hold one ephemeral key and only
	// renew their lease.
	LiveClients int `json:"live_clients,omitempty"`

	// Background marks an entry of Groups that only accompanies the load under test. A sizing does
	// not multiply its rate, and a target on speed applies to it only by name.
	Background bool `json:"background,omitempty"`

	// HoldFor is how long a thread keeps a lock or a leadership before it releases it.
	HoldFor time.Duration `json:"hold_ns,omitempty"`

	// Native makes locks and elections use the store's own primitive if the driver has one.
	Native bool `json:"native,omitempty"`

	// Faults are injected by benchctl, not by the plugin. The plugin sees only the field
	// Faulty, which tells it to wait after the phase until the cluster is healthy again.
	Faults []PlannedFault `json:"-"`
	Faulty bool           `json:"faulty,omitempty"`

	// Groups holds the mix, pace and watchers of each group that takes part. Each entry is
	// named after its group. Read the entries with [Phase.Of] or [Phase.Each], which fill
	// in the fields that all groups have in common. If Groups is set, the phase's own Mix
	// lists the operations of all groups, and Watchers is the total of all groups.
	Groups []Phase `json:"groups,omitempty"`
}

// Breach validates the phase as part of l and returns the first error, or nil.
func (p Phase) Breach(l *Load) *Breach {
	if broken := p.validateFlags(l); broken != nil {
		return broken
	}
	if len(l.Groups)+len(p.Groups) > 0 {
		return p.validateGroups(l)
	}
	ends := 0
	for _, is := range []bool{p.For != 0, p.counted(), p.Fill} {
		if is {
			ends++
		}
	}
	space := l.Keys.Space
	shared, transactions := space == SpaceShared, p.Transacts()
	return cmp.Or(
		within("keys-per-transaction", p.KeysPerTransaction, Limits.KeysPerTransaction),
		within("watchers", p.Watchers, Limits.Watchers),
		rule(ends == 1 && p.For >= 0 && p.Ops >= 0, "", "exactly one of `for`, `ops` and `fill` must be set"),
		validateMix(p.Mix),
		p.validateCount(),
		p.validatePace(),
		p.validatePool(l.Pool > 0 && p.Rate > 0),
		p.validateAuto(),
		rule(!p.Fill || shared, "", "`fill` needs `space: shared`, but the key space is %s", space),
		rule(!p.Fill || len(p.Mix) == 1 && p.Mix[0].Op == sample.OpCreate, "mix", "fill only creates keys: its mix can only be {create: 1}"),
		p.validateOps(space),
		p.validateRequests(),
		p.validateLiveClients(),
		rule(shared || p.Watchers == 0, "watchers", "`watchers` needs `space: shared`"),
		rule(transactions || p.KeysPerTransaction == 0, "keys-per-transaction",
			"`keys-per-transaction` needs transaction or multi in the mix: add the operation, or remove the field"),
		rule(!transactions || p.KeysPerTransaction != 0, "mix", "the operation transaction needs the field `keys-per-transaction`"),
		rule(!transactions || !shared || p.KeysPerTransaction <= l.Keys.Count, "keys-per-transaction",
			"a transaction of %d keys needs more than the %d shared keys: raise `count`", p.KeysPerTransaction, l.Keys.Count),
		p.validateFaults(),
		p.validateUntilRecovered(),
		rule(!transactions || int64(p.KeysPerTransaction*l.Values.Largest()) <= Limits.Size.Max, "keys-per-transaction",
			"a transaction of %d keys can hold %d bytes of values, above the limit of %d: use smaller values or fewer keys",
			p.KeysPerTransaction, p.KeysPerTransaction*l.Values.Largest(), Limits.Size.Max),
	)
}

// ClimbLimit is a limit on the latency of some operations: see [Phase.Climbs].
type ClimbLimit struct {
	Ops     []sample.Op   `json:"ops"`
	Latency time.Duration `json:"latency_ns"`
	Allowed float64       `json:"allowed"` // the fraction of the operations that may take longer
}
