package sample

import "slices"

// Origin specifies what executes an operation and records its sample.
type Origin uint8

// The origins.
const (
	FromMix     Origin = iota // a thread, which picks it from the phase's mix
	FromRecipe                // a thread, as part of another operation
	FromWatcher               // a watcher session, which runs concurrently with the threads
)

// Origin returns the operation's origin.
func (o Op) Origin() Origin { return o.row().origin }

// Instead explains how to trigger an operation that cannot be part of a mix. It is empty
// for all other operations.
func (o Op) Instead() string { return o.row().instead }

// Alone returns why the operation must be the only one in its mix, or "" if there is no
// such restriction. Such an operation also requires a closed loop with all threads active.
func (o Op) Alone() string { return o.row().alone }

// Shares returns why the operation needs a shared key space, or "" if it does not.
func (o Op) Shares() string { return o.row().shares }

// Target is the kind of key that an operation works on.
type Target uint8

// The targets.
const (
	TargetNone        Target = iota
	TargetNewKey             // a key that the thread has not used yet
	TargetKey                // an existing key
	TargetAnyKey             // an existing key in a shared space, otherwise a new key
	TargetOldestKey          // the oldest key that the thread created
	TargetSeveralKeys        // several distinct existing keys
	TargetFolder             // a prefix to list
	TargetPrefix             // the name prefix of a sequential key
	TargetLock               // one of the locks that threads share
	TargetClient             // the ephemeral key or the lock of a client that dies or leaves
	TargetElection           // the election that all threads share
	TargetBarrier            // the barrier that all threads share in a round
)

// Target returns the kind of key that the operation works on.
func (o Op) Target() Target { return o.row().target }

// Several reports whether the operation works on more than one key.
func (o Op) Several() bool { return o.row().target == TargetSeveralKeys }

// Presence is an operation's precondition on the existence of its key.
type Presence uint8

// The preconditions.
const (
	KeyEither  Presence = iota // it succeeds either way, or has no key
	KeyAbsent                  // otherwise it fails with Exists
	KeyPresent                 // otherwise it fails with NotFound
)

// Requires returns the operation's precondition on its key.
func (o Op) Requires() Presence { return o.row().requires }

// Effect is the lasting effect of a successful operation on its key.
type Effect uint8

// The effects.
const (
	EffectNone   Effect = iota // no lasting change
	EffectCreate               // creates the key
	EffectWrite                // writes a value to a new or existing key
	EffectDelete               // deletes the key
)

// Effect returns the lasting effect of the operation if it succeeds.
func (o Op) Effect() Effect { return o.row().effect }

// Writes reports whether the operation changes the store, even temporarily.
func (o Op) Writes() bool { return o.row().effect != EffectNone || o.row().passing }

// Dependency is a set of guarantees that the performance of an operation depends on.
type Dependency uint8

// The guarantees that an operation can depend on.
const (
	OnWrites Dependency = 1 << iota // durability and replication
	OnReads                         // read consistency
)

// DependsOn returns the guarantees that must be equal for results of the operation to be
// comparable. It is OnReads alone for exactly the operations that only read.
func (o Op) DependsOn() Dependency { return o.row().depends }

// TakesValue reports whether the operation writes a value, or one to each of
// its keys.
func (o Op) TakesValue() bool { return o.row().value }

// Reads reports whether the operation reads the value of its key. An operation that also
// writes does so only if the key still has the value that was read.
func (o Op) Reads() bool { return o.row().reads }

// Conditional reports whether the operation writes only if the key is unchanged since it
// was read.
func (o Op) Conditional() bool { return o.Reads() && o.Effect() == EffectWrite }

// Recipe reports whether the operation is made of several requests, which
// record samples of their own.
func (o Op) Recipe() bool { return o.row().recipe }

// Ephemeral reports whether the operation creates a key that is deleted with the session.
func (o Op) Ephemeral() bool { return o.row().ephemeral }

// Numbered reports whether the operation creates a sequential key.
func (o Op) Numbered() bool { return o.row().numbered }

// Plural returns what a rate of the operation counts, such as "locks". It is empty for a plain read or write.
func (o Op) Plural() string { return o.row().plural }

// Ends reports whether the operation ends what another one began, as an unlock does.
func (o Op) Ends() bool { return o.row().ends }

// InTotal reports whether a total counts the operation's successes. An operation that ends another would count
// the same work twice, and one write causes a watch event for each watcher.
func (o Op) InTotal() bool { return !o.Ends() && o.Origin() != FromWatcher }

// Expires reports whether the operation lasts until a session has timed out, so that the session
// timeout sets its latency.
func (o Op) Expires() bool { return o.row().expires }

// OpensSession reports whether the operation opens a session of its own, and then measures OpCloseSession.
func (o Op) OpensSession() bool { return o.row().opens }

// Locks reports whether the operation takes or releases a lock, which is also how a leader is elected.
func (o Op) Locks() bool { return o.row().locks }

// TakesOver reports whether the operation waits for a lock whose holder has died.
func (o Op) TakesOver() bool { return o.Locks() && o.Expires() }

// Primitive returns the operation that takes the kind of lock that this one takes, releases or takes over.
func (o Op) Primitive() Op {
	if o == OpUnlock || o.TakesOver() {
		return OpLock
	}
	return o
}

// Capability is an optional feature of a driver's session, beyond creating, setting,
// getting, deleting and listing keys.
type Capability string

// The capabilities that operations need.
const (
	CapabilityPut                 Capability = "put"
	CapabilityCreateEphemeral     Capability = "create-ephemeral"
	CapabilityCreateSequential    Capability = "create-sequential"
	CapabilityEphemeralSequential Capability = "ephemeral-sequential"
	CapabilityCompareAndSet       Capability = "compare-and-set"
	CapabilityTransaction         Capability = "transaction"
	CapabilityWatch               Capability = "watch"
	CapabilityAwait               Capability = "await"
	CapabilityAbandon             Capability = "abandon"
	CapabilitySilence             Capability = "silence"
	CapabilityRange               Capability = "range"
	CapabilityVersionedWrite      Capability = "versioned-write"
	CapabilityCreateLeased        Capability = "create-leased"
	CapabilityMulti               Capability = "multi"
)

// Needs returns the capabilities that a session must have to execute the
// operation.
func (o Op) Needs() []Capability { return slices.Clone(o.row().needs) }
