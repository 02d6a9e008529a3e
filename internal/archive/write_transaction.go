package archive

import (
	"context"
	"database/sql"
	"errors"
)

// commit calls `change` in one transaction. Once committed, the transaction survives a
// killed process.
func (a *Archive) commit(ctx context.Context, doing string, change func(*sql.Tx) error) error {
	return a.commitTelling(ctx, doing, nil, change)
}

// commitTelling is like commit, but calls the `locked` callback if it has to wait for
// another process.
func (a *Archive) commitTelling(ctx context.Context, doing string, locked func(), change func(*sql.Tx) error) (err error) {
	conn, err := a.writer.Conn(ctx)
	if err != nil {
		return explain(a.path, doing, err)
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	return explain(a.path, doing, a.transact(ctx, conn, locked, change))
}

// commitDurably is like commit, but the transaction also survives a power failure.
func (a *Archive) commitDurably(ctx context.Context, doing string, change func(*sql.Tx) error) (err error) {
	conn, err := a.writer.Conn(ctx)
	if err != nil {
		return explain(a.path, doing, err)
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	if _, err := conn.ExecContext(ctx, "pragma synchronous = full"); err != nil {
		return explain(a.path, doing, err)
	}
	defer func() {
		_, reset := conn.ExecContext(context.WithoutCancel(ctx), "pragma synchronous = normal")
		err = errors.Join(err, explain(a.path, doing, reset))
	}()
	return explain(a.path, doing, a.transact(ctx, conn, nil, change))
}

// transact calls `change` in a transaction, which has ended when transact returns.
func (a *Archive) transact(ctx context.Context, conn *sql.Conn, locked func(), change func(*sql.Tx) error) error {
	tx, err := a.begin(ctx, conn, locked)
	if err != nil {
		return err
	}
	err = change(tx)
	if err == nil {
		err = ctx.Err()
	}
	if err != nil {
		return errors.Join(err, undo(tx))
	}
	return tx.Commit()
}

// undo rolls back tx, unless SQLite has already rolled it back, as happens when the disk
// is full.
func undo(tx *sql.Tx) error {
	err := tx.Rollback()
	if errors.Is(err, sql.ErrTxDone) || err != nil && err.Error() == "cannot rollback - no transaction is active" {
		return nil
	}
	return err
}
