package driver

import (
	"context"
	"time"
)

// The optional interfaces of sessions for the requests that production clients send, such
// as kube-apiserver and ClickHouse. The rules of Session apply to them too.

// RangeReader is a session that can read keys with their values from one snapshot. A store
// that cannot read all pages from one snapshot must not implement it.
type RangeReader interface {
	// Range reads the first `limit` keys that begin with prefix, in ascending order, and
	// returns their number. Each request reads at most pageSize keys, and has its own
	// Setup.Timeout. For both arguments, 0 means no bound.
	//
	// Unless `visit` is nil, Range calls it for each key. Its arguments are read-only and
	// valid only during the call. It must not use the session.
	Range(ctx context.Context, prefix []byte, limit, pageSize int, visit func(key, value []byte)) (count int, err error)
}

// VersionedWriter is a session that can write on the condition of a remembered version,
// without reading first.
//
// Versions are positive, mean the same in all sessions, and change with every write of the
// key, including Set. They need not equal those of CompareAndSetter, and may start again
// when a deleted key is created. A caller that knows no version passes 0, which never
// matches.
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

// LeasedUpdater is a LeasedCreator whose keys can be updated and still expire, as Kubernetes
// events are. It is not a capability: without it, the engine calls Update.
type LeasedUpdater interface {
	// UpdateLeased is like Update, but gives the key a new lifetime, as CreateLeased does.
	UpdateLeased(ctx context.Context, key, value []byte, version int64, ttl time.Duration) (current int64, err error)
}

// MultiWriter is a session that can execute different operations atomically.
type MultiWriter interface {
	// Multi executes 1 to 100 steps on distinct keys, all or none. If steps cannot be
	// executed, it fails with the error of one of them. Guarantees.LargestTransaction may
	// lower the number of steps.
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
	// CompactHistory is called at each tick of the schedule. It discards the revisions that
	// were already outdated at the previous tick, and reports whether it did. The first
	// tick only notes the revision. If several sessions tick, one of them compacts.
	//
	// Like Compactor, it affects all keys of the cluster. The argument `prefix` is the
	// run's prefix: Cleaner removes with it what the sessions write to coordinate.
	CompactHistory(ctx context.Context, prefix []byte) (compacted bool, err error)
}

// Sharer is a session that can have several requests in flight.
type Sharer interface {
	// Share returns a handle that uses the session's connection, and its session on the
	// server. It sends no request. The handle has the session's capabilities, and another
	// goroutine may use it at the same time. Closing a handle leaves the session and its
	// ephemeral keys intact. Close the handles before the session, and call Share, Abandon
	// and the methods of Locker and Elector only on the session itself.
	Share() (Session, error)
}

// KubernetesClient is a session of a store that Kubernetes can use. It is not a capability,
// because it changes only the form of requests.
type KubernetesClient interface {
	// UseKubernetesRequests makes Get and Watch send the requests that kube-apiserver sends.
	// It is called before the session's first operation if the workload has versioned
	// writes. Later handles from Sharer inherit the setting.
	UseKubernetesRequests()
}
