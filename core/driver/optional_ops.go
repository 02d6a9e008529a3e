package driver

import (
	"context"
	"time"
)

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

// Silencer is an Abandoner that can also simulate a client whose machine or network has failed.
type Silencer interface {
	// Silence is like Abandon, but leaves the session's connections open until `disconnect` is
	// called. Nothing more is sent on them, if possible not even the kernel's TCP keep-alives
	// and acknowledgements. If the store ignores the state of connections, Abandon is enough.
	Silence() (disconnect func(), err error)
}

// RangeReader is a session that can read keys with their values from one snapshot. A store
// that cannot read all pages from one snapshot must not implement it.
type RangeReader interface {
	// Range reads the first `limit` keys that begin with prefix, in ascending order, and
	// returns how many keys it read. Each request reads at most pageSize keys, and
	// Setup.Timeout applies to each request separately. For `limit` and pageSize, 0 means
	// no bound.
	//
	// Unless `visit` is nil, Range calls it for each key. The arguments of `visit` are
	// read-only and valid only during the call. `visit` must not use the session.
	Range(ctx context.Context, prefix []byte, limit, pageSize int, visit func(key, value []byte)) (count int, err error)
}

// VersionedWriter is a session that can make a write conditional on a version that the
// caller has cached, without reading the key first.
//
// Versions are positive, mean the same in all sessions, and change with every write of the
// key, including Set. They need not equal the versions of CompareAndSetter, and may
// restart when a deleted key is created again. A caller that knows no version passes 0,
// which never matches.
type VersionedWriter interface {
	// CreateVersioned is like Create, but returns the key's version.
	CreateVersioned(ctx context.Context, key, value []byte) (version int64, err error)
	// Update writes the key if it has the given version, and returns the new version. If
	// the version differs, it returns the current version and ErrConflict. It fails with
	// ErrNotFound if the key is absent. Whether an ephemeral or leased key still expires
	// afterwards depends on the store.
	Update(ctx context.Context, key, value []byte, version int64) (current int64, err error)
	// DeleteVersion deletes the key if it has the given version, and returns 0. It fails
	// as Update does.
	DeleteVersion(ctx context.Context, key []byte, version int64) (current int64, err error)
}

// LeasedCreator is a session that can create keys that expire. It must also be a
// VersionedWriter.
type LeasedCreator interface {
	// CreateLeased is like CreateVersioned, but the store deletes the key once `ttl` has
	// passed, or somewhat later. The key outlives the session, and needs no keep-alive.
	// `ttl` is at least a second. A store with leases attaches many keys to one lease; a
	// call that needs a new lease requests it first.
	CreateLeased(ctx context.Context, key, value []byte, ttl time.Duration) (version int64, err error)
}

// LeasedUpdater is a LeasedCreator whose keys still expire after an update, as Kubernetes
// events do. It is not a capability: if a session does not implement it, the engine calls
// Update instead.
type LeasedUpdater interface {
	// UpdateLeased is like Update, but gives the key a new lifetime, as CreateLeased does.
	UpdateLeased(ctx context.Context, key, value []byte, version int64, ttl time.Duration) (current int64, err error)
}

// MultiWriter is a session that can execute different operations atomically.
type MultiWriter interface {
	// Multi executes 1 to 100 steps on distinct keys atomically. If any steps fail, no
	// step takes effect, and Multi returns the error of one failed step.
	// Guarantees.LargestTransaction may lower the maximum number of steps.
	Multi(ctx context.Context, steps []Step) error
}

// Step is one operation of a Multi.
type Step struct {
	Kind  StepKind
	Key   []byte
	Value []byte // only for StepCreate and StepSet
}

// StepKind is the operation of a Step.
type StepKind uint8

// The kinds of steps. StepCreate fails with ErrExists if its key is present, and the
// others with ErrNotFound if it is absent.
const (
	StepCreate StepKind = iota + 1
	StepSet
	StepDelete
	StepCheck // changes nothing
)

// HistoryCompactor is a session that can discard old revisions on a schedule.
type HistoryCompactor interface {
	// CompactHistory is called at each tick of the schedule. It discards the revisions
	// that were already outdated at the previous tick, and reports whether it compacted.
	// The first tick only records the current revision. If several sessions call
	// CompactHistory, only one of them compacts.
	//
	// Like Compactor, it affects all keys of the cluster. The argument `prefix` is the
	// run's key prefix. Any keys that the sessions write to coordinate compaction must be
	// removed when Cleaner cleans that prefix.
	CompactHistory(ctx context.Context, prefix []byte) (compacted bool, err error)
}

// Sharer is a session that can have several requests in flight.
type Sharer interface {
	// Share returns a handle that uses the same connection and the same server-side
	// session as this session. Share sends no request. The handle has the session's
	// capabilities, and another goroutine may use the handle concurrently with the
	// session. Closing a handle leaves the session and its ephemeral keys intact. Close
	// the handles before the session. Call Share, Abandon, Silence and the methods of
	// Locker and Elector only on the session itself.
	Share() (Session, error)
}

// KubernetesClient is a session of a store that Kubernetes can use. It is not a capability,
// because it changes only the form of requests.
type KubernetesClient interface {
	// UseKubernetesRequests makes Get and Watch send the requests that kube-apiserver
	// sends. It is called before the session's first operation if the workload has
	// versioned writes. Handles that [Sharer.Share] returns afterwards inherit the
	// setting.
	UseKubernetesRequests()
}
