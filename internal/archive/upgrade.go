package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/database"

	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/migrations"
)

// migrate upgrades an archive or initializes an empty file. It locks the directory,
// because two processes may migrate concurrently, and SQLite does not wait for the
// database lock when changing the journal mode.
func migrate(ctx context.Context, path string, db *sql.DB) (err error) {
	unlock, err := lockDir(ctx, filepath.Dir(path))
	if err != nil {
		return err
	}
	defer unlock()
	// This has no effect if the archive already has tables.
	if _, err := db.ExecContext(ctx, "pragma auto_vacuum = incremental"); err != nil {
		return err
	}
	var mode string
	if err := db.QueryRowContext(ctx, "pragma journal_mode = wal").Scan(&mode); err != nil {
		return err
	}
	if mode != "wal" {
		return usererr.With(usererr.LocalArchive,
			archiveErrorf(ErrReadOnly, "archive %s is on a filesystem that does not support SQLite's write-ahead log (journal mode %s)", path, mode))
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	err = applyMigrations(ctx, tx)
	if err == nil {
		err = tx.Commit()
	}
	if err == nil {
		return nil
	}
	err = errors.Join(err, undo(tx))
	if broken := (*userObjectError)(nil); errors.As(err, &broken) {
		return archiveErrorf(ErrArchive, "archive %s was not upgraded: %v; change or drop it, then try again", path, broken)
	}
	return fmt.Errorf("upgrade the schema to %d: %w", Schema, err)
}

// applyMigrations applies the missing migrations, renews the view results and restores the user's
// objects, all in one transaction. It does not use goose, which commits after each migration,
// because an interrupted upgrade would then lose the user's objects.
func applyMigrations(ctx context.Context, tx *sql.Tx) error {
	versions, err := database.NewStore(database.DialectSQLite3, goose.DefaultTablename)
	if err != nil {
		return err
	}
	var versioned bool
	if err := tx.QueryRowContext(ctx, "select exists (select 1 from sqlite_schema where name = 'goose_db_version')").Scan(&versioned); err != nil {
		return err
	}
	if !versioned {
		if err := errors.Join(versions.CreateVersionTable(ctx, tx), versions.Insert(ctx, tx, database.InsertRequest{})); err != nil {
			return err
		}
	}
	if _, err := tx.ExecContext(ctx, fmt.Sprint("pragma application_id = ", applicationID)); err != nil {
		return err
	}
	from, err := appliedSchema(ctx, tx)
	if err != nil {
		return err
	}
	var view string
	err = tx.QueryRowContext(ctx, storedResults).Scan(&view)
	if err != nil || from > Schema || from == Schema && !needsResultsView(view) { // another process may have upgraded the archive
		return err
	}
	saved, err := saveUserObjects(ctx, tx, from)
	if err != nil {
		return err
	}
	names, err := fs.Glob(migrations.FS, "*.sql") // sorted, and numbered from 1 without gaps
	if err != nil {
		return err
	}
	for version := from + 1; version <= Schema; version++ {
		script, err := migrations.FS.ReadFile(names[version-1])
		if err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, string(script)); err != nil {
			return fmt.Errorf("migration %s: %w", names[version-1], err)
		}
		if err := versions.Insert(ctx, tx, database.InsertRequest{Version: version}); err != nil {
			return err
		}
	}
	if needsResultsView(view) {
		_, err = tx.ExecContext(ctx, "drop view if exists results; "+createView+resultsView())
		if err != nil {
			return err
		}
		err = saved.keepEarlierResults(ctx, tx)
		if err != nil {
			return err
		}
	}
	return saved.restore(ctx, tx)
}

// lockDir takes an exclusive lock on a directory, waiting if necessary. It does not
// lock the archive itself, because closing a second descriptor of an SQLite file would
// release SQLite's own locks.
func lockDir(ctx context.Context, directory string) (unlock func(), err error) {
	lock := flock.New(directory, flock.SetFlag(os.O_RDONLY))
	_, err = lock.TryLockContext(ctx, 10*time.Millisecond)
	if err != nil {
		return nil, fmt.Errorf("lock directory %s: %w", directory, err)
	}
	return func() { lock.Close() }, nil
}
