package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/database"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/migrations"
)

// Schema is the version of the schema that this benchctl writes: the number of
// the last migration.
var Schema = lastMigration()

// indexedSchema is the version that added the indexes for large archives. Queries also work
// without them.
const indexedSchema = 15

// reservedPrefix begins the name of every table, index, view and trigger that was added after
// schema 23, so that an upgrade does not collide with a user's own objects.
const reservedPrefix = "benchctl_"

// applicationID is the SQLite application_id in the header of every archive.
const applicationID = 0x626e6368

func lastMigration() int64 {
	names, err := fs.Glob(migrations.FS, "*.sql")
	if err != nil || len(names) == 0 {
		panic("archive: no embedded migrations")
	}
	last, err := goose.NumericComponent(names[len(names)-1])
	if err != nil {
		panic(fmt.Sprintf("archive: migration %s: %v", names[len(names)-1], err))
	}
	return last
}

// prepare creates the archive if necessary and applies any missing migrations. It returns
// the previous schema version.
func prepare(ctx context.Context, path string) (from int64, err error) {
	// Foreign keys are off so that referring rows survive when a migration recreates a
	// table.
	db, err := connect(path, "mode=rwc&_txlock=immediate&_foreign_keys=false", 1)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	from, err = identify(ctx, path, db)
	if err != nil {
		return from, err
	}
	// A restored dump has neither the application id nor the journal mode.
	var application int64
	var view string
	err = db.QueryRowContext(ctx, "select application_id, ("+storedResults+") from pragma_application_id").Scan(&application, &view)
	if err != nil || from == Schema && application == applicationID && !needsResultsView(view) {
		return from, err
	}
	return from, migrate(ctx, path, db)
}

// identify returns the schema version of a database: 0 if it is empty.
func identify(ctx context.Context, path string, db *sql.DB) (int64, error) {
	var application, tables, versioned int64
	var recognized bool // by its tables, because a dump omits the application id
	err := db.QueryRowContext(ctx, `
		select (select application_id from pragma_application_id),
		       (select count(*) from sqlite_schema where name not in ('goose_db_version', 'sqlite_sequence')),
		       (select count(*) from sqlite_schema where name = 'goose_db_version'),
		       (select count(*) = 4 from sqlite_schema where name in ('runs', 'chunks', 'thread_seconds', 'node_seconds'))`).
		Scan(&application, &tables, &versioned, &recognized)
	switch {
	case err != nil:
		return 0, err
	case application == 0 && tables == 0:
		return 0, nil
	case versioned == 0, application == 0 && !recognized, application != 0 && application != applicationID:
		return 0, hint.With(hint.OtherArchive, archiveErrorf(ErrNotArchive, "%s is not a benchctl archive: it is the database of another program", path))
	}
	version, err := appliedSchema(ctx, db)
	for err == nil {
		if version > Schema {
			return 0, archiveErrorf(ErrTooNew, "archive %s was written by a newer benchctl (schema %d, this one knows %d); upgrade benchctl to use it", path, version, Schema)
		}
		wrong, looked := checkSchema(ctx, db, version), version
		// Another process may have migrated the archive between the two queries.
		if version, err = appliedSchema(ctx, db); err == nil && version == looked {
			return version, wrong
		}
	}
	return 0, err
}

// appliedSchema returns the number of the last migration, 0 for none.
func appliedSchema(ctx context.Context, db database.DBTxConn) (int64, error) {
	var version sql.NullInt64
	err := db.QueryRowContext(ctx, "select max(version_id) from goose_db_version where is_applied").Scan(&version)
	return version.Int64, err
}

// checkSchema returns an error if the tables do not match the schema version. An untrusted
// file may have arbitrary objects under the tables' names.
func checkSchema(ctx context.Context, db *sql.DB, version int64) error {
	tables := []string{"environments", "workloads", "experiments", "runs", "phases", "chunks", "summaries", "thread_seconds", "node_seconds", "events"}
	// The name of a table that only a later version has may belong to the user.
	added := []string{"goose_db_version"}
	for _, s := range since {
		if s.schema <= version {
			added = slices.AppendSeq(added, maps.Keys(s.tables))
		}
	}
	if version >= derivedSchema {
		added = append(added, "derivations", leadTable.name, sizingTable.name)
	}
	var found, others int
	err := db.QueryRowContext(ctx, `
		select coalesce(sum(table_is and name in (select value from json_each(?1))), 0), coalesce(sum(not table_is), 0)
		from (select name, type = 'table' and rootpage > 0 as table_is from main.sqlite_schema
		      where name in (select value from json_each(?1)) or name in (select value from json_each(?2)))`,
		`["`+strings.Join(tables, `","`)+`"]`, `["`+strings.Join(added, `","`)+`"]`).Scan(&found, &others)
	switch {
	case err != nil:
		return err
	case others > 0:
		return unreadablef("some of its tables have been replaced by views or virtual tables")
	case found != len(tables):
		return unreadablef("want %d tables, found %d", len(tables), found)
	}
	// Check for one column that each schema version added.
	var query []string
	var args []any
	for _, s := range since {
		for table, columns := range s.columns {
			if born[table] > version { // the name may belong to the user
				continue
			}
			name := columns[0][strings.LastIndexByte(columns[0], ' ')+1:]
			query = append(query, "select ?, ?, count(*) from pragma_table_info(?, 'main') where name = ?")
			args = append(args, s.schema, table, table, name)
		}
	}
	rows, err := db.QueryContext(ctx, strings.Join(query, " union all "), args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var schema int64
		var table string
		var has bool
		if err := readRow(rows, &schema, &table, &has); err != nil {
			return err
		}
		if has != (schema <= version) {
			return unreadablef("the archive declares schema version %d, but table %s does not match that version", version, table)
		}
	}
	return rows.Err()
}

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
		return hint.With(hint.LocalArchive, archiveErrorf(ErrReadOnly, "archive %s is on a filesystem that does not support SQLite's write-ahead log (journal mode %s)", path, mode))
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
	f, err := os.Open(directory)
	if err != nil {
		return nil, err
	}
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	for {
		err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			return func() { f.Close() }, nil
		}
		if !errors.Is(err, unix.EWOULDBLOCK) && !errors.Is(err, unix.EINTR) {
			return nil, errors.Join(fmt.Errorf("lock directory %s: %w", directory, err), f.Close())
		}
		select {
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), f.Close())
		case <-poll.C:
		}
	}
}
