package driver

import "context"

// The capabilities that correspond to Locker and Elector.
const (
	CapabilityNativeLock     = Capability("native-lock")
	CapabilityNativeElection = Capability("native-election")
)

// OptionLockDelay names the option for how long the store withholds a native lock after its holder's session has
// expired. A driver has it only if the store has such a delay. The takeover of a lock waits that much longer.
const OptionLockDelay = "lock-delay"

// LockStorage is where a store keeps its native locks: see Guarantees.NativeLocks.
type LockStorage string

// The values of LockStorage.
const (
	LocksStored   LockStorage = "stored" // a lock is a write, with the same durability and replication
	LocksInMemory LockStorage = "memory" // a lock is held only in memory, and no log records it
)

// A Locker is a session that takes locks as the store's own client library does. Phases
// with `native: true` use it, and need no other optional interface. Other phases use the
// generic recipe, which needs an EphemeralSequentialCreator and an Awaiter.
//
// The lock must exclude every other session, even one on the same connection. If a setup
// cannot ensure that, list CapabilityNativeLock in Guarantees.Lacks.
//
// A lock is named by a prefix, and the driver writes only below that prefix.
type Locker interface {
	// Lock returns once the session holds the lock. The session keeps the lock until
	// Unlock or until the session ends. Setup.Timeout bounds each request, and ctx bounds
	// the wait.
	//
	// The returned fencing token must be greater than the tokens of the lock's earlier
	// holders. benchctl uses the tokens to verify mutual exclusion. A store without
	// fencing tokens returns 0.
	Lock(ctx context.Context, prefix []byte) (token int64, err error)
	// Unlock releases the lock. It fails with ErrNotFound if the session neither holds the
	// lock nor waits for it.
	//
	// It is also called after a failed Lock or Unlock, and is repeated while it fails with
	// ErrTimeout or ErrUnavailable. It must then remove whatever the failed call may have left
	// in the store, and never another session's entry.
	Unlock(ctx context.Context, prefix []byte) error
}

// An UnorderedLocker is a Locker whose locks and elections are not first come, first served. Its rivals
// can overtake a waiter for as long as a phase lasts, so benchctl does not count that wait as a timeout.
type UnorderedLocker interface {
	Locker
	// Unordered is a marker, and is never called.
	Unordered()
}

// An Elector is a session that elects a leader as the store's own client library does.
// The rules of Locker apply: Campaign corresponds to Lock, and Resign to Unlock.
type Elector interface {
	// Campaign returns once the session is the leader.
	Campaign(ctx context.Context, prefix []byte) (token int64, err error)
	// Resign ends the session's leadership or candidacy.
	Resign(ctx context.Context, prefix []byte) error
}
