package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/verify/journal"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	maxReaders = 256 // sessions that read back concurrently
	readBatch  = 64  // keys per batch handed to a reader

	// If a run has at most [maxReread] keys, all keys are read back after every phase.
	// With more keys, only those that the phase changed are read back. However, all keys
	// are read after the last phase, and after every phase of a run that injects faults.
	// A run with a bulk fill reads only the changed keys until its last phase.
	maxReread = 10_000

	// maxListed is the size, in keys, of the largest directory that the read-back lists.
	// Listing finds keys that no thread has written. The limit exists because List has no
	// paging, and stores limit the size of a reply.
	maxListed = 50_000
)

// readBackBudget returns the time limit of a read-back in a run without faults, given the
// run's duration so far. Reading a key is faster than creating it, so only very slow reads
// exceed the limit.
var readBackBudget = func(elapsed time.Duration) time.Duration { return max(time.Minute, 2*elapsed) }

// findings is the result of a read-back, or of one reader's part of it.
type findings struct {
	checked    int64 // keys that were compared with an exact expectation
	violations int64
	violation  string // the first violation
	failure    string // why a key could not be read
}

func (f *findings) violate(text string) {
	f.violations++
	if f.violation == "" {
		f.violation = text
	}
}

func (f *findings) add(other findings) {
	f.checked += other.checked
	f.violations += other.violations
	f.violation = cmp.Or(f.violation, other.violation)
	f.failure = cmp.Or(f.failure, other.failure)
}

// readBack is one comparison of the acknowledged keys with the store's contents. It reads
// each key with Get, because every driver implements Get, and the reply stays small
// however many keys there are.
type readBack struct {
	*verifier
	readers  []*reader
	spares   []*spare
	deadline time.Time // zero if there is none
	since    int       // keys that were last changed before this stage are skipped

	due, skipped int64 // numbers of keys to read and to skip
	late         bool  // the deadline has passed
}

// readBack compares every acknowledged key with the store after a stage.
func (v *verifier) readBack(ctx context.Context, index int) record.Verdict {
	verdict := record.Verdict{Property: propertyReadBack, Result: record.Undecided}
	b := v.newReadBack(index)
	defer b.closeSpares()
	unsynced := b.sync(ctx)
	totals := b.readKeys(ctx)
	found := b.findings()
	listed := 0
	allPassed := found.violations == 0 && found.checked == b.due && b.due > 0
	if allPassed && (b.skipped == 0 || !v.Load.Bulk()) {
		listed = b.listDirectories(ctx, totals.Directories)
		found = b.findings()
	}
	total := b.due + totals.Unknown
	verdict.Checked, verdict.Detail = found.checked, "checked "+format.Coverage(found.checked, total) // Verdict.Sample reads this
	if found.violations > 1 {
		found.violation += fmt.Sprintf(" (and %s more)", format.Integer(found.violations-1))
	}
	switch {
	case found.violations > 0 && unsynced != nil:
		verdict.Detail = fmt.Sprintf("%s; reads may be stale, as not all sessions could be synced: %v", found.violation, unsynced)
	case found.violations > 0:
		verdict.Result, verdict.Detail = record.Violated, found.violation+"; "+verdict.Detail
	case found.failure != "":
		verdict.Detail += ": " + found.failure
	case b.late:
		verdict.Detail += ": the store's reads are too slow to check the rest in time"
	case found.checked < total:
		verdict.Detail += ": " + v.whyIncomplete()
	default:
		verdict.Result = record.Held
		verdict.Detail += fmt.Sprintf(", and searched %d of %d prefixes for unexpected keys", listed, len(totals.Directories))
		if b.skipped > 0 {
			verdict.Detail += fmt.Sprintf("; %s that did not change will be checked after the last phase", format.Count(int(b.skipped), "key"))
		}
		v.passedUntil, v.passedKeys = index+1, b.due+b.skipped
	}
	return verdict
}

func (v *verifier) newReadBack(index int) *readBack {
	b := &readBack{verifier: v}
	b.spares = v.newSpares()
	for i, w := range v.workers[:min(len(v.workers), maxReaders)] {
		b.readers = append(b.readers, &reader{verifier: v, worker: w, spare: b.spares[i%len(b.spares)]})
	}
	if !v.Load.Bulk() && slices.ContainsFunc(v.Load.Phases, func(p load.Phase) bool { return p.Faulty }) {
		return b
	}
	b.deadline = time.Now().Add(readBackBudget(time.Since(v.zero)))
	if v.followed(index) && (v.passedKeys > maxReread || v.Load.Bulk()) {
		b.since = v.passedUntil
	}
	return b
}

// followed reports whether the store is read back again after a later stage.
func (v *verifier) followed(index int) bool {
	return slices.ContainsFunc(v.Load.Stages()[index+1:], func(s load.Stage) bool { return readsBack(s.Phase) })
}

func (b *readBack) findings() (all findings) {
	for _, r := range b.readers {
		all.add(r.found)
	}
	return all
}

// sync lets sessions whose reads may be stale catch up with the acknowledged writes. If
// that fails, a wrong value proves nothing.
func (b *readBack) sync(ctx context.Context) error {
	if b.guarantees.Reads == driver.Linearizable {
		return nil
	}
	errs := make([]error, len(b.readers))
	var group sync.WaitGroup
	for i, r := range b.readers {
		if _, ok := r.worker.session.(driver.Syncer); ok {
			group.Go(func() { errs[i] = r.answered(ctx, func(s driver.Session) error { return syncSession(ctx, s) }) })
		}
	}
	group.Wait()
	return cmp.Or(errs...)
}

func syncSession(ctx context.Context, session driver.Session) error {
	if s, ok := session.(driver.Syncer); ok {
		return s.Sync(ctx)
	}
	return nil
}

// readKeys distributes the keys to the readers round-robin, and waits until all have been
// read.
func (b *readBack) readKeys(ctx context.Context) journal.Totals {
	queues, batches := make([]chan []journal.Key, len(b.readers)), make([][]journal.Key, len(b.readers))
	var group sync.WaitGroup
	for i, r := range b.readers {
		queues[i] = make(chan []journal.Key, 1)
		group.Go(func() {
			for batch := range queues[i] {
				r.readAll(ctx, batch, b.deadline)
			}
		})
	}
	turn := 0
	totals := b.journaled().Expect(b.journals(), func(key journal.Key) {
		if key.Stage < b.since {
			b.skipped++
			return
		}
		b.due++
		turn = b.readerAfter(turn, key)
		if batches[turn] == nil {
			batches[turn] = make([]journal.Key, 0, readBatch)
		}
		batches[turn] = append(batches[turn], key)
		if len(batches[turn]) == readBatch {
			queues[turn] <- batches[turn]
			batches[turn] = nil
		}
	}, func() bool {
		b.work.Add(1)
		return ctx.Err() == nil
	})
	for i, queue := range queues {
		queue <- batches[i]
		close(queue)
	}
	group.Wait()
	b.late = slices.ContainsFunc(b.readers, func(r *reader) bool { return r.late })
	return totals
}

// readerAfter chooses the next reader that is connected. It avoids the session that wrote
// the key, because that session might answer from a cache of its own writes.
func (b *readBack) readerAfter(last int, key journal.Key) int {
	for step := 1; step <= len(b.readers); step++ {
		next := (last + step) % len(b.readers)
		if r := b.readers[next]; !r.gaveUp.Load() && (key.Acknowledged == 0 || key.Values[0].Thread != r.worker.thread) {
			return next
		}
	}
	return last
}

// listDirectories counts the keys below each prefix that is small enough, and returns how
// many prefixes it listed. A failed listing does not invalidate the keys that were read.
func (b *readBack) listDirectories(ctx context.Context, directories []journal.Directory) int {
	var listed atomic.Int64
	var group errgroup.Group
	group.SetLimit(openAtOnce)
	for i, r := range b.readers {
		group.Go(func() error {
			// A thread's directory is listed by the next thread's session.
			for d := (i + len(b.readers) - 1) % len(b.readers); d < len(directories); d += len(b.readers) {
				if directories[d].Max <= maxListed && r.list(ctx, directories[d]) {
					listed.Add(1)
				}
			}
			return nil
		})
	}
	_ = group.Wait()
	return int(listed.Load())
}
