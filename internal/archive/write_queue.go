package archive

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// CommitInterval is the longest time that a run's data is buffered before it is committed.
const CommitInterval = 200 * time.Millisecond

// heldBytes is the limit on a run's uncommitted data in memory.
var heldBytes = 64 << 20 // tests lower it

const (
	batchBytes = 4 << 20 // approximate size of one transaction
	entryBytes = 256     // assumed size of an entry, excluding its chunk
)

// entry is a queued write: a chunk, the end of a phase or another change.
type entry struct {
	header sample.Header
	data   []byte
	bytes  int                                  // approximate size of the data that the change holds
	ended  bool                                 // marks the end of header.Phase
	change func(context.Context, *sql.Tx) error // nil for a chunk
}

func (e entry) size() int { return entryBytes + len(e.data) + e.bytes }

// put queues an entry and waits while the queue is full.
func (w *RunWriter) put(e entry) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.held >= heldBytes && w.err == nil && !w.closed && !w.full {
		w.full = w.locked
		if !w.full {
			w.room.Wait()
		}
	}
	if w.err != nil {
		return w.err
	}
	if w.full {
		return w.lockedTooLong()
	}
	if w.closed {
		return fmt.Errorf("archive run %d: the run has already finished", w.id)
	}
	w.queue = append(w.queue, e)
	w.held += e.size()
	select {
	case w.wake <- struct{}{}:
	default:
	}
	return nil
}

// work aggregates entries as they arrive and commits them in batches.
func (w *RunWriter) work() {
	defer close(w.done)
	var (
		batch []entry
		size  int
		due   <-chan time.Time
	)
	commit := func() {
		w.commit(batch, size)
		batch = nil
		size = 0
		due = nil
	}
	for stopping := false; !stopping; {
		select {
		case <-w.wake:
		case <-due:
			commit()
		case <-w.stop:
			stopping = true
		}
		for _, e := range w.takeQueue() {
			w.fail(w.count(e))
			batch = append(batch, e)
			size += e.size()
			if size >= batchBytes {
				commit()
			}
		}
		if due == nil && len(batch) > 0 {
			due = time.After(CommitInterval)
		}
	}
	commit()
}

func (w *RunWriter) takeQueue() []entry {
	w.mu.Lock()
	defer w.mu.Unlock()
	entries := w.queue
	w.queue = nil
	return entries
}

func (w *RunWriter) count(e entry) error {
	switch {
	case w.failure() != nil:
		return nil
	case e.change == nil:
		if err := w.totals.add(e.header, e.data); err != nil {
			return fmt.Errorf("run %d: %w", w.id, err)
		}
	case e.ended:
		w.totals.endPhase(e.header.Phase)
	}
	return nil
}

// commit writes a batch. After a failure it discards all batches, because the totals no
// longer match the committed data.
func (w *RunWriter) commit(batch []entry, size int) {
	if len(batch) > 0 && w.failure() == nil {
		doing := fmt.Sprintf("archive run %d", w.id)
		w.fail(w.archive.commitTelling(w.waiting, doing, w.lock, func(tx *sql.Tx) error { return w.insert(w.waiting, tx, batch) }))
	}
	w.mu.Lock()
	w.held -= size
	w.locked = false
	if w.err != nil {
		for _, e := range batch {
			w.lost += int64(e.header.Count)
		}
	}
	w.mu.Unlock()
	w.room.Broadcast()
}

func (w *RunWriter) insert(ctx context.Context, tx *sql.Tx, batch []entry) error {
	for _, e := range batch {
		if e.change != nil {
			if err := e.change(ctx, tx); err != nil {
				return err
			}
			continue
		}
		_, err := tx.ExecContext(ctx, "insert into chunks (run_id, phase, thread, first, count, data) values (?, ?, ?, ?, ?, ?)",
			w.id, e.header.Phase, e.header.Thread, e.header.First, e.header.Count, e.data)
		if err != nil {
			return err
		}
	}
	return insertSealed(ctx, tx, threadSecondTable, w.totals.takeRows(), w.totals.sealed)
}

func (w *RunWriter) failure() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.err
}

// fail records the first error and wakes producers that are waiting for queue space.
func (w *RunWriter) fail(err error) {
	if err == nil {
		return
	}
	w.mu.Lock()
	if w.err == nil {
		w.err = err
	}
	w.mu.Unlock()
	w.room.Broadcast()
}
