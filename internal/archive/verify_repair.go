package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Repaired is the result of Repair.
type Repaired struct {
	Kept     string  `json:"kept"`                // path of the copy of the original archive
	Runs     int64   `json:"runs"`                // runs that remain
	SetAside []int64 `json:"set_aside,omitempty"` // runs that exist only in the copy
	Warned   []int64 `json:"warned,omitempty"`    // remaining runs that got a warning because a shared row was modified
	From     int64   `json:"-"`                   // schema version before the repair
}

// Repair saves a copy of the archive at path and then removes the corrupt runs, so that
// the archive passes Verify. A run is kept with a warning if its only problem is a
// modified shared row, such as its environment. Tables and views that users added remain
// only in the copy. If the archive has a stale log, it keeps the intact runs of both readings.
func Repair(ctx context.Context, path string, progress func(done, total int64)) (Repaired, error) {
	var done Repaired
	rebuild := done.rebuild
	err := idle(ctx, path)
	if errors.Is(err, ErrStaleLog) && checkWritable(resolveLinks(path)) == nil {
		rebuild = done.joinReadings
	} else if err != nil {
		return done, err
	}
	if done.Kept, err = keep(path); err != nil {
		return done, fmt.Errorf("save a copy of archive %s before repair: %w", path, err)
	}
	err = rebuild(ctx, path, progress)
	if err != nil && !errors.Is(err, errLogRemains) {
		return done, errors.Join(fmt.Errorf("repair archive %s (no data was removed): %w", path, err), remove(done.Kept))
	}
	return done, err
}

// idle returns an error if a run is in progress, since the repair would lose it.
func idle(ctx context.Context, path string) error {
	a, err := OpenReadOnly(ctx, path)
	if err != nil {
		return err
	}
	defer a.Close()
	running := runTable.only("id", "owner")
	return explain(path, "find runs in progress", running.each(ctx, a.reader, "where state = 'running'", nil, func(r *archivedRun) error {
		if dead, err := a.gone(ctx, r.owner); err == nil && !dead {
			return archiveErrorf(ErrBusy, "run %d of archive %s is in progress: wait for it to finish, then repair", r.ID, path)
		}
		return nil
	}))
}

// keep copies an archive and its logs to an unused name.
func keep(path string) (kept string, err error) {
	for n := 1; ; n++ {
		kept = path + ".damaged"
		if n > 1 {
			kept = fmt.Sprintf("%s.%d", kept, n)
		}
		if slices.ContainsFunc(fileSuffixes, func(suffix string) bool { return beside(kept, suffix) }) {
			continue
		}
		err := copyWithLogs(resolveLinks(path), kept)
		if err != nil && !errors.Is(err, os.ErrExist) { // an existing file is another repair's copy, and must stay
			err = errors.Join(err, remove(kept))
		}
		return kept, err
	}
}

// fileSuffixes end the names of a database and its side files.
var fileSuffixes = []string{"", "-wal", "-journal", "-shm"}

func copyWithLogs(from, to string) error {
	err := copyFile(from, to)
	for _, suffix := range []string{"-wal", "-journal"} {
		if err == nil && beside(from, suffix) {
			err = copyFile(from+suffix, to+suffix)
		}
	}
	return err
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Sync(), out.Close())
}

// remove deletes a database and its side files.
func remove(path string) error { return removeFiles(path, fileSuffixes) }

func removeFiles(path string, suffixes []string) error {
	var errs []error
	for _, suffix := range suffixes {
		if err := os.Remove(path + suffix); !errors.Is(err, os.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// rebuild copies the intact runs to a new archive, and then overwrites the archive at path
// with the new archive.
func (done *Repaired) rebuild(ctx context.Context, path string, progress func(done, total int64)) (err error) {
	from, err := openWriter(ctx, path) // migrates the schema
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, from.Close()) }()
	done.From = from.Changes().From
	before, err := from.version(ctx)
	if err != nil {
		return err
	}
	found, err := from.Verify(ctx, progress)
	if err != nil {
		return err
	}
	made := path + ".repaired"
	if err := remove(made); err != nil { // left by a repair that was killed
		return err
	}
	defer func() { err = errors.Join(err, remove(made)) }()
	if err := done.copySound(ctx, from, made, found.Problems); err != nil {
		return err
	}
	done.Runs, err = countIntact(ctx, made, progress)
	if err != nil {
		return err
	}
	switch now, err := from.version(ctx); {
	case err != nil:
		return err
	case now != before:
		return archiveErrorf(ErrBusy, "another program wrote to the archive during the repair: close that program and try again")
	}
	return explain(path, "repair", overwrite(ctx, from, made))
}

// countIntact returns the number of an archive's runs, and an error if it does not pass Verify.
func countIntact(ctx context.Context, path string, progress func(done, total int64)) (int64, error) {
	a, err := OpenReadOnly(ctx, path)
	if err != nil {
		return 0, err
	}
	defer a.Close()
	found, err := a.Verify(ctx, progress)
	if err != nil {
		return 0, err
	}
	return found.Runs, found.Err(path)
}

// version returns a number that changes whenever another connection writes to the archive.
func (a *Archive) version(ctx context.Context) (version int64, err error) {
	err = a.writer.QueryRowContext(ctx, "pragma data_version").Scan(&version)
	return version, explain(a.path, "repair", err)
}

// copySound copies the runs that are intact, and the runs whose only problems are in
// shared rows.
func (done *Repaired) copySound(ctx context.Context, from *Archive, made string, problems []Problem) (err error) {
	if _, err := prepare(ctx, made); err != nil {
		return err
	}
	into, err := connect(made, "mode=rw&_txlock=immediate&_foreign_keys=true", 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, into.Close()) }()
	concerned := map[int64][]Problem{}
	for _, p := range problems {
		concerned[p.RunID] = append(concerned[p.RunID], p)
	}
	ids, err := from.numbers(ctx)
	if len(ids) == 0 && err != nil {
		return explain(from.path, "read runs", err)
	}
	for _, id := range ids {
		if slices.ContainsFunc(concerned[id], func(p Problem) bool { return p.shared == "" }) {
			done.SetAside = append(done.SetAside, id)
			continue
		}
		err := transact(ctx, into, func(tx *sql.Tx) error {
			if err := copyRun(ctx, from.reader, tx, id); err != nil || len(concerned[id]) == 0 {
				return err
			}
			return warn(ctx, tx, id, concerned[id])
		})
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(explain(from.path, "read", err), ErrFull):
			return explain(made, "copy intact data", err)
		case err != nil: // the run is partly unreadable, or refers to a missing row
			done.SetAside = append(done.SetAside, id)
		case len(concerned[id]) > 0:
			done.Warned = append(done.Warned, id)
		}
	}
	// Unreadable acceptances remain only in the copy, and their gates fail again.
	acceptances, err := readAcceptances(ctx, from.reader)
	err = from.unlessCorrupt(err)
	if err != nil {
		return err
	}
	err = transact(ctx, into, func(tx *sql.Tx) error { return keepNumbers(ctx, from, tx, done.SetAside) })
	if err != nil {
		return err
	}
	err = transact(ctx, into, func(tx *sql.Tx) error { return keepDigests(ctx, from, tx) })
	if err != nil {
		return err
	}
	err = transact(ctx, into, func(tx *sql.Tx) error { return keepNotes(ctx, from, tx) })
	if err != nil {
		return err
	}
	return transact(ctx, into, func(tx *sql.Tx) error { return addAcceptances(ctx, tx, acceptances) })
}

func transact(ctx context.Context, db *sql.DB, change func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	if err := change(tx); err != nil {
		return errors.Join(err, undo(tx))
	}
	return tx.Commit()
}

// copyRun copies a run's rows unchanged, along with the rows that they refer to.
func copyRun(ctx context.Context, from queryer, tx *sql.Tx, id int64) error {
	unsealed := part{table: evidenceTable.name, rows: "run_id = ?1"}
	for _, p := range append(slices.Clip(parts), unsealed) {
		verb := "insert"
		if p.shared {
			verb = "insert or ignore"
		}
		err := rowSet{p.table, p.rows}.copy(ctx, from, tx, verb, []int64{id})
		if err != nil {
			return err
		}
	}
	return nil
}

// copy copies the rows unchanged, without any columns that a user has added.
func (s rowSet) copy(ctx context.Context, from queryer, tx *sql.Tx, verb string, ids []int64) error {
	columns, err := readTexts(ctx, tx, "select name from pragma_table_info(?)", s.table)
	if err != nil {
		return err
	}
	names := strings.Join(columns, ", ")
	marks := strings.TrimSuffix(strings.Repeat("?, ", len(columns)), ", ")
	insert, err := tx.PrepareContext(ctx, fmt.Sprintf("%s into %s (%s) values (%s)", verb, s.table, names, marks))
	if err != nil {
		return err
	}
	defer insert.Close()
	rows, err := from.QueryContext(ctx, "select "+names+" from "+s.table+" where "+s.where, values(ids)...)
	if err != nil {
		return err
	}
	defer rows.Close()
	values := make([]any, len(columns))
	fields := make([]any, len(columns))
	for i := range values {
		fields[i] = &values[i]
	}
	for rows.Next() {
		if err := readRow(rows, fields...); err != nil {
			return err
		}
		if _, err := insert.ExecContext(ctx, values...); err != nil {
			return err
		}
	}
	return rows.Err()
}

// warn adds a warning to a run for each modified shared row, and reseals the run.
func warn(ctx context.Context, tx *sql.Tx, id int64, problems []Problem) error {
	run := record.Run{ID: id}
	row := tx.QueryRowContext(ctx, "select warnings, warning_details from runs where id = ?", id)
	if err := row.Scan(encodedIn(&run.Warnings, nil), encodedIf[[]record.Warning]{&run.WarningDetails}); err != nil {
		return err
	}
	for _, p := range problems {
		warning.Add(&run, warning.RecordChanged.New(warning.String("table", p.shared)))
	}
	if err := updateWarnings(ctx, tx, run); err != nil {
		return err
	}
	return seal(ctx, tx, id, nil)
}

// overwrite replaces the archive's contents with the database at the path `made`. It uses
// one ordinary transaction, so other processes can keep the archive open.
func overwrite(ctx context.Context, archive *Archive, made string) error {
	source, err := connect(made, "mode=ro", 1)
	if err != nil {
		return err
	}
	defer source.Close()
	return raw(ctx, archive.writer, func(into *sqlite3.SQLiteConn) error {
		return raw(ctx, source, func(from *sqlite3.SQLiteConn) error {
			backup, err := into.Backup("main", from, "main")
			if err != nil {
				return err
			}
			for done := false; !done && err == nil; err = errors.Join(err, ctx.Err()) { // retry while the archive is locked
				done, err = backup.Step(-1)
			}
			return errors.Join(err, backup.Finish())
		})
	})
}

// raw calls `use` with one of the pool's driver connections.
func raw(ctx context.Context, db *sql.DB, use func(*sqlite3.SQLiteConn) error) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	return conn.Raw(func(c any) error { return use(c.(*sqlite3.SQLiteConn)) })
}
