package driver

import "context"

// The optional interfaces of sessions. The rules of Session apply to them too.

// Putter is a session that can write a key whether or not it is present. Implement it only
// if the store has such a request. Otherwise benchctl calls Set for a key that is known to exist,
// and Create for a new key.
type Putter interface {
	Put(ctx context.Context, key, value []byte) error
}

// EphemeralCreator is a session that can create keys that are deleted when the session
// ends.
type EphemeralCreator interface {
	// CreateEphemeral is like Create, but the key exists only as long as the session, even
	// if the session is idle. The key is deleted when the session is closed, or soon
	// after, or when the session expires: see OptionSessionTimeout. It stays ephemeral
	// after a Set by any session. The effect of Put depends on the store.
	CreateEphemeral(ctx context.Context, key, value []byte) error
}

// OptionSessionTimeout names the option for how long a client may be silent before the
// store expires its session. Drivers with ephemeral keys should have this option, and
// drivers with an Abandoner must.
const OptionSessionTimeout = "session-timeout"

// SequentialCreator is a session that can create sequential keys.
type SequentialCreator interface {
	// CreateSequential creates a key that consists of prefix and a number, and returns the
	// full key. The numbers are unique and increase across all sessions. They have a fixed
	// width, so that keys sort by number.
	CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error)
}

// EphemeralSequentialCreator is a session that can create keys that are both ephemeral and
// sequential.
type EphemeralSequentialCreator interface {
	// CreateEphemeralSequential is like CreateSequential, but creates an ephemeral key.
	// Both methods share one sequence per prefix.
	CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (key string, err error)
}

// CompareAndSetter is a session that can make a write conditional on a key's version.
type CompareAndSetter interface {
	// GetVersion reads a key and its version, which every write changes. It fails
	// with ErrNotFound if the key is absent.
	GetVersion(ctx context.Context, key []byte) (value []byte, version int64, err error)
	// CompareAndSet writes the key if it still has the given version, and returns the new
	// version. It fails with ErrConflict if the version differs, and with ErrNotFound if
	// the key is absent.
	CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error)
}

// Transactor is a session that can write several keys atomically.
type Transactor interface {
	// SetAll atomically sets keys[i] to values[i] for 2 to 100 distinct keys. If any key
	// is absent, it fails with ErrNotFound and sets none.
	SetAll(ctx context.Context, keys, values [][]byte) error
}

// Watcher is a session that can report changes as they happen.
type Watcher interface {
	// Watch reports changes to the keys that begin with prefix, in the order in which the
	// changes took effect. It covers the time from when Watch returns until ctx ends. The
	// channel is closed when the watch ends. A session may have several watches, and keeps
	// executing operations while they are active.
	Watch(ctx context.Context, prefix []byte) (<-chan WatchEvent, error)
}

// WatchEvent is one change seen by a watch.
type WatchEvent struct {
	Type   WatchType
	Key    string
	Value  []byte // the new value, read-only; nil if the key was deleted or the value is no longer known
	Missed int    // number of changes known to have been missed just before this change
}

// WatchType is the kind of a change.
type WatchType string

// The kinds of changes.
const (
	Created WatchType = "created"
	Changed WatchType = "changed"
	Deleted WatchType = "deleted"
)

// Awaiter is a session that can wait for another client to create or delete a key. A wait
// has no timeout. If ctx ends, the wait returns the context's error and the session
// remains usable. A wait that loses its connection continues on another node.
//
// A wait must not miss a change between its first read and its subscription. It uses the
// setup's read consistency, and does not poll if the store can notify.
type Awaiter interface {
	// AwaitPresent returns once it has observed the key to be present at some time since
	// the call.
	AwaitPresent(ctx context.Context, key []byte) error
	// AwaitAbsent returns once it has observed the key to be absent at some time since the
	// call, even if the key has been created again.
	AwaitAbsent(ctx context.Context, key []byte) error
}

// Syncer is a session that can wait until its reads see every write that was acknowledged
// before the call.
type Syncer interface {
	Sync(ctx context.Context) error
}

// Abandoner is a session that can simulate a client crash. Its driver must have the option
// OptionSessionTimeout.
type Abandoner interface {
	// Abandon drops the session's connection without notifying the store, and stops all
	// heartbeats. The session's ephemeral keys remain until the store expires the session.
	// Afterwards only Close may be called, and Close does nothing.
	Abandon() error
}
