package archive

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/mattn/go-sqlite3"
)

// lockPoll is SQLite's busy timeout. A normal writer holds the lock for only milliseconds.
// If the timeout expires, the archive is reported as locked and the transaction is
// retried.
const lockPoll = time.Second

// OnLock sets a callback that receives true when a write has to wait because another
// process has locked the archive, and false when the write proceeds.
func (a *Archive) OnLock(tell func(locked bool)) { a.tell = tell }

// begin starts a transaction. If another program has locked the archive, begin calls the
// optional `locked` callback and waits for the lock until ctx ends.
//
// The transaction outlives ctx. Otherwise database/sql would roll it back in another goroutine,
// and the connection's next statement could still run inside it.
func (a *Archive) begin(ctx context.Context, conn *sql.Conn, locked func()) (*sql.Tx, error) {
	told := false
	for {
		tx, err := conn.BeginTx(context.WithoutCancel(ctx), nil)
		var lite sqlite3.Error
		busy := errors.As(err, &lite) && (lite.Code == sqlite3.ErrBusy || lite.Code == sqlite3.ErrLocked)
		beginsWait := busy && !told
		endsWait := told && err == nil
		if beginsWait && locked != nil {
			locked()
		}
		if a.tell != nil && (beginsWait || endsWait) {
			a.tell(busy)
		}
		switch {
		case busy && ctx.Err() == nil:
			told = true
		case told && err != nil:
			return nil, archiveErrorf(ErrBusy, "another program has locked archive %s and has not released it; close that program and run again", a.path)
		default:
			return tx, err
		}
	}
}

// lock records that another process has locked the archive. It wakes producers that are
// waiting for queue space, because the queue may not drain for a long time.
func (w *RunWriter) lock() {
	w.mu.Lock()
	w.locked = true
	w.mu.Unlock()
	w.room.Broadcast()
}

// lockedTooLong returns the error for a queue that filled up while the archive was locked.
func (w *RunWriter) lockedTooLong() error {
	return archiveErrorf(ErrBusy, "archive run %d: another program kept archive %s locked until the %d MB write buffer was full; "+
		"earlier measurements are kept: close that program, then resume the experiment",
		w.id, w.archive.path, heldBytes>>20)
}
