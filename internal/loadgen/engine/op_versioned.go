package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Sizes of the version caches, in keys. If there are more keys, several keys share an
// entry. That causes extra write conflicts, but no incorrect results.
const (
	maxSharedVersions = 1 << 22 // per set of shared keys
	maxOwnVersions    = 1 << 21 // across all threads
	minOwnVersions    = 1 << 8  // per thread
)

// versionConflicts is the incident kind that reports how many writes in a phase were
// retried after a version conflict.
const versionConflicts driver.IncidentKind = "version-conflicts"

// versions caches the last known version of each key, as kube-apiserver's watch cache
// does. All threads of a load generator use the same cache for their shared keys. A write
// therefore conflicts only if it overlaps another write, or if the previous write returned
// no version.
type versions struct{ shared, own []atomic.Int64 }

// cacheVersions gives every thread its version cache.
func (e *engine) cacheVersions() {
	shared := map[string][]atomic.Int64{}
	for _, w := range e.workers {
		if shared[w.group.Owner] == nil {
			shared[w.group.Owner] = make([]atomic.Int64, min(w.group.Keys.Count, maxSharedVersions))
		}
		w.versions = &versions{shared[w.group.Owner], make([]atomic.Int64, max(maxOwnVersions/e.Threads, minOwnVersions))}
	}
}

// of returns the entry for the key of the generator's latest operation.
func (v *versions) of(g *load.Generator) *atomic.Int64 {
	index, shared := g.KeyIndex()
	if shared {
		return &v.shared[index%int64(len(v.shared))]
	}
	return &v.own[index%int64(len(v.own))]
}

// created caches the version that a create operation returned, and returns that
// operation's error.
func (w *worker) created(version int64, err error) error {
	if err == nil {
		w.versions.of(w.operations).Store(version)
	}
	return err
}

// writeVersioned updates or deletes a key, provided that the key still has its cached
// version. After a conflict it retries with the version that the store returned, as
// kube-apiserver does. It gives up after the operation timeout.
func (w *worker) writeVersioned(ctx context.Context, op sample.Op, key []byte) (err error) {
	entry, giveUp := w.versions.of(w.operations), time.Since(w.zero)+w.setup.Timeout
	for version := entry.Load(); ; w.conflicts++ {
		switch {
		case op == sample.OpConditionalDelete:
			version, err = w.able.versioned.DeleteVersion(ctx, key, version)
		case w.able.leasedUpdater != nil && w.operations.Leases(op):
			version, err = w.able.leasedUpdater.UpdateLeased(ctx, key, w.operations.Value(), version, cmp.Or(w.phase.TTL, load.DefaultTTL))
		default:
			version, err = w.able.versioned.Update(ctx, key, w.operations.Value(), version)
		}
		if err == nil {
			entry.Store(version)
			return nil
		}
		if !errors.Is(err, driver.ErrConflict) || time.Since(w.zero) > giveUp {
			return err
		}
	}
}

// reportConflicts records how many versioned writes were repeated in the phase that has ended.
func (e *engine) reportConflicts(phase string) {
	var n int64
	for _, w := range e.workers {
		n += w.conflicts
		w.conflicts = 0
	}
	if n > 0 {
		e.incidents.tell(driver.Incident{
			Kind: versionConflicts, Detail: fmt.Sprintf("phase %s: repeated %s after a version conflict", phase, format.Count(int(n), "request")),
		})
	}
}
