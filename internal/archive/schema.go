package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/database"

	"github.com/benchctl/benchctl/internal/text/usererr"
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
		return 0, usererr.With(usererr.OtherArchive, archiveErrorf(ErrNotArchive, "%s is not a benchctl archive: it is the database of another program", path))
	}
	version, err := appliedSchema(ctx, db)
	for err == nil {
		if version > Schema {
			return 0, archiveErrorf(ErrTooNew, "archive %s was written by a newer benchctl (schema %d, this one knows %d); upgrade benchctl to use it",
				path, version, Schema)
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
	for _, a := range since {
		if a.schema <= version {
			added = slices.AppendSeq(added, maps.Keys(a.tables))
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
	for _, a := range since {
		for table, columns := range a.columns {
			if born[table] > version { // the name may belong to the user
				continue
			}
			name := columns[0][strings.LastIndexByte(columns[0], ' ')+1:]
			query = append(query, "select ?, ?, count(*) from pragma_table_info(?, 'main') where name = ?")
			args = append(args, a.schema, table, table, name)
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
