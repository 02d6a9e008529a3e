package sample

import "fmt"

// Op is the kind of an operation. The numbers are part of the chunk format, so a released
// number is never reused.
type Op uint8

// The operations. Each comment gives the operation's semantics, or the interval that its
// latency covers.
const (
	OpCreate            Op = iota + 1 // fails if the key is present
	OpSet                             // fails if the key is absent
	OpPut                             // creates or overwrites
	OpGet                             // reads one key
	OpDelete                          // fails if the key is absent
	OpList                            // lists the keys below a prefix
	OpCreateEphemeral                 // creates a key that lives as long as the session
	OpCreateSequential                // creates a key with a sequence number from the store
	OpCompareAndSet                   // writes if the key's version is unchanged
	OpReadModifyWrite                 // reads, then compares and sets; retries on conflict
	OpTransaction                     // writes several keys atomically
	OpOpenSession                     // until the session can be used
	OpCloseSession                    // closes the session gracefully
	OpExpire                          // from a client's death until its ephemeral key is gone
	OpWatch                           // from a write's intended start until a watcher receives the event
	OpLock                            // until the lock is held
	OpUnlock                          // until the lock is released
	OpElection                        // until the thread is the leader
	OpBarrierEnter                    // until all threads have entered
	OpBarrierLeave                    // until all threads have left
	OpRange                           // reads keys and values below a prefix, all pages at one revision
	OpUpdate                          // writes if the key has the remembered version
	OpConditionalDelete               // deletes if the key has the remembered version
	OpCreateLeased                    // creates a key on a lease that many keys share
	OpMulti                           // creates, sets, deletes and checks keys atomically
	OpRegister                        // until a new session holds an ephemeral key
	OpCrashTakeover                   // from the crash of a lock's holder until the next waiter has the lock
	OpSilenceTakeover                 // likewise, for a holder whose connections stay open
)

// operation holds the store-independent properties of an Op. All code that depends on the
// kind of operation reads this table, so one row fully defines a new operation.
type operation struct {
	name    string
	plural  string // if set, what its rate counts; such an operation is never just a read or a write
	depends Dependency
	origin  Origin
	instead string // if set, why it cannot be part of a mix
	alone   string // if set, why it must be the only operation in its mix
	shares  string // if set, why it needs a shared key space

	target   Target
	requires Presence
	effect   Effect
	value    bool // takes a value for each key
	reads    bool // reads the value of its key
	recipe   bool // consists of several requests, each with a sample
	passing  bool // writes, but leaves no lasting change
	ends     bool // ends what another operation began, so both are one unit of work
	expires  bool // lasts until a session has timed out
	opens    bool // opens a session, which close-session then closes
	locks    bool // takes or releases a lock

	ephemeral bool // the created key is deleted with the session
	numbered  bool // the created key is sequential
	needs     []Capability
}

// meets is the reason why a barrier must be the only operation in its mix.
const meets = "all threads wait for each other at a barrier"

// Sessions depend on the write guarantees because they are replicated, and watches because
// they follow writes. Recipes that wait read first. The conditions of update,
// conditional-delete and multi are evaluated as part of the write. Drivers read only to
// learn a version that is unknown or has changed.
var operations = [...]operation{
	OpCreate: {
		name: "create", depends: OnWrites, target: TargetNewKey, requires: KeyAbsent, effect: EffectCreate, value: true,
	},
	OpSet: {
		name: "set", depends: OnWrites, target: TargetKey, requires: KeyPresent, effect: EffectWrite, value: true,
	},
	OpPut: {
		name: "put", depends: OnWrites, target: TargetAnyKey, effect: EffectWrite, value: true,
		needs: []Capability{CapabilityPut},
	},
	OpGet: {
		name: "get", depends: OnReads, target: TargetKey, requires: KeyPresent, reads: true,
	},
	OpDelete: {
		name: "delete", depends: OnWrites, target: TargetOldestKey, requires: KeyPresent, effect: EffectDelete,
	},
	OpList: {
		name: "list", plural: "lists", depends: OnReads, target: TargetFolder,
	},
	OpCreateEphemeral: {
		name: "create-ephemeral", depends: OnWrites, target: TargetNewKey, requires: KeyAbsent, effect: EffectCreate, value: true, ephemeral: true,
		plural: "ephemeral keys",
		needs:  []Capability{CapabilityCreateEphemeral},
	},
	OpCreateSequential: {
		name: "create-sequential", depends: OnWrites, target: TargetPrefix, effect: EffectCreate, value: true, numbered: true,
		plural: "sequential keys",
		needs:  []Capability{CapabilityCreateSequential},
	},
	OpCompareAndSet: {
		name: "compare-and-set", depends: OnReads | OnWrites, target: TargetKey, requires: KeyPresent, effect: EffectWrite,
		value: true, reads: true, recipe: true,
		plural: "compare-and-sets",
		needs:  []Capability{CapabilityCompareAndSet},
	},
	OpReadModifyWrite: {
		name: "read-modify-write", depends: OnReads | OnWrites, target: TargetKey, requires: KeyPresent, effect: EffectWrite, value: true, reads: true,
		plural: "read-modify-writes",
		needs:  []Capability{CapabilityCompareAndSet},
	},
	OpTransaction: {
		name: "transaction", depends: OnWrites, target: TargetSeveralKeys, requires: KeyPresent, effect: EffectWrite, value: true,
		needs: []Capability{CapabilityTransaction},
	},
	OpOpenSession: {
		name: "open-session", depends: OnWrites, recipe: true,
		plural: "opened sessions", opens: true,
	},
	OpCloseSession: {
		name: "close-session", depends: OnWrites, origin: FromRecipe, instead: "open-session closes its own sessions",
		plural: "closed sessions", ends: true,
	},
	OpExpire: {
		name: "expire", depends: OnReads | OnWrites, target: TargetClient, requires: KeyAbsent, value: true, recipe: true, passing: true,
		plural: "expired sessions", expires: true,
		needs: []Capability{CapabilityCreateEphemeral, CapabilityAbandon, CapabilityAwait},
	},
	OpWatch: {
		name: "watch", depends: OnWrites, origin: FromWatcher, instead: "set `watchers` in the phase to the number of watching sessions",
		plural: "watch events",
		needs:  []Capability{CapabilityWatch},
	},
	OpLock: {
		name: "lock", depends: OnReads | OnWrites, shares: "chooses from locks that the threads share", target: TargetLock, recipe: true, passing: true,
		plural: "locks", locks: true,
		needs: []Capability{CapabilityEphemeralSequential, CapabilityAwait},
	},
	OpUnlock: {
		name: "unlock", depends: OnReads | OnWrites, origin: FromRecipe, instead: "lock releases the lock itself", passing: true,
		plural: "unlocks", locks: true, ends: true,
		needs: []Capability{CapabilityEphemeralSequential, CapabilityAwait},
	},
	OpElection: {
		name: "election", depends: OnReads | OnWrites, target: TargetElection, recipe: true, passing: true,
		plural: "elections", locks: true,
		needs: []Capability{CapabilityEphemeralSequential, CapabilityAwait},
	},
	OpBarrierEnter: {
		name: "barrier-enter", depends: OnReads | OnWrites, alone: meets, target: TargetBarrier, recipe: true, passing: true,
		plural: "barrier entries",
		needs:  []Capability{CapabilityCreateEphemeral, CapabilityAwait},
	},
	OpBarrierLeave: {
		name: "barrier-leave", depends: OnReads | OnWrites, origin: FromRecipe,
		instead: "barrier-enter leaves the barrier once all threads have entered", passing: true,
		plural: "barrier exits", ends: true,
		needs: []Capability{CapabilityCreateEphemeral, CapabilityAwait},
	},
	OpRange: {
		name: "range", plural: "range reads", depends: OnReads, target: TargetFolder,
		needs: []Capability{CapabilityRange},
	},
	OpUpdate: {
		name: "update", depends: OnWrites, target: TargetKey, requires: KeyPresent, effect: EffectWrite, value: true,
		needs: []Capability{CapabilityVersionedWrite},
	},
	OpConditionalDelete: {
		name: "conditional-delete", depends: OnWrites, target: TargetOldestKey, requires: KeyPresent, effect: EffectDelete,
		needs: []Capability{CapabilityVersionedWrite},
	},
	OpCreateLeased: {
		name: "create-leased", depends: OnWrites, target: TargetNewKey, requires: KeyAbsent, effect: EffectCreate, value: true,
		needs: []Capability{CapabilityCreateLeased},
	},
	OpMulti: {
		name: "multi", depends: OnWrites, target: TargetSeveralKeys, requires: KeyPresent, effect: EffectWrite, value: true,
		needs: []Capability{CapabilityMulti},
	},
	OpRegister: {
		name: "register", depends: OnWrites, target: TargetClient, requires: KeyAbsent, value: true, recipe: true, passing: true,
		plural: "registered sessions", opens: true,
		needs: []Capability{CapabilityCreateEphemeral},
	},
	OpCrashTakeover: {
		name: "crash-takeover", depends: OnReads | OnWrites, target: TargetClient, recipe: true, passing: true,
		plural: "takeovers after a crash", expires: true, locks: true,
		needs: []Capability{CapabilityEphemeralSequential, CapabilityAwait, CapabilityAbandon},
	},
	OpSilenceTakeover: {
		name: "silence-takeover", depends: OnReads | OnWrites, target: TargetClient, recipe: true, passing: true,
		plural: "takeovers after a silence", expires: true, locks: true,
		needs: []Capability{CapabilityEphemeralSequential, CapabilityAwait, CapabilityAbandon, CapabilitySilence},
	},
}

// OpLimit is the length of an array indexed by Op. It grows with every new operation.
const OpLimit = len(operations)

// row returns an operation's properties, or an empty row if it is unknown.
func (o Op) row() *operation {
	if int(o) < len(operations) {
		return &operations[o]
	}
	return &operations[0]
}

// Ops returns every operation, in numeric order.
func Ops() []Op {
	ops := make([]Op, 0, len(operations)-1)
	for op := OpCreate; int(op) < len(operations); op++ {
		ops = append(ops, op)
	}
	return ops
}

// Known reports whether o is a defined operation.
func (o Op) Known() bool { return o.row().name != "" }

// String returns the operation's name, the one used in workload files, tables
// and charts.
func (o Op) String() string {
	if o.Known() {
		return o.row().name
	}
	return fmt.Sprintf("op-%d", uint8(o))
}

// MarshalText writes the name.
func (o Op) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

// UnmarshalText reads a name.
func (o *Op) UnmarshalText(text []byte) error {
	op, err := ParseOp(string(text))
	*o = op
	return err
}

// ParseOp is the inverse of Op.String.
func ParseOp(name string) (Op, error) {
	for _, op := range Ops() {
		if op.String() == name {
			return op, nil
		}
	}
	return 0, fmt.Errorf("unknown operation %q", name)
}
