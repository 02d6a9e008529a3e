package archive

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"sync"

	"github.com/mattn/go-sqlite3"
	"github.com/pressly/goose/v3"

	"github.com/benchctl/benchctl/migrations"
)

// definition is a table or index in a schema.
type definition struct{ kind, name, statement string }

var (
	definitionsMade sync.Mutex
	definitionsOf   = map[int64][]definition{} // by schema
)

// definitions returns the tables and indexes that the migrations create, up to the given
// schema version.
func definitions(ctx context.Context, schema int64) ([]definition, error) {
	definitionsMade.Lock()
	defer definitionsMade.Unlock()
	if known, ok := definitionsOf[schema]; ok {
		return known, nil
	}
	db := sql.OpenDB(connector{&sqlite3.SQLiteDriver{}, ":memory:"})
	defer db.Close()
	db.SetMaxOpenConns(1) // each connection would get its own in-memory database
	provider, err := goose.NewProvider(goose.DialectSQLite3, db, migrations.FS, goose.WithDisableGlobalRegistry(true))
	if err != nil {
		return nil, err
	}
	if _, err := provider.UpTo(ctx, schema); err != nil {
		return nil, fmt.Errorf("create schema %d: %w", schema, err)
	}
	made, err := readDefinitions(ctx, db)
	// A user's own table or view may already have this name.
	made = slices.DeleteFunc(made, func(d definition) bool { return d.name == librariesView })
	if err == nil {
		definitionsOf[schema] = made
	}
	return made, err
}

func readDefinitions(ctx context.Context, db queryer) ([]definition, error) {
	rows, err := db.QueryContext(ctx,
		"select type, name, coalesce(sql, '') from main.sqlite_schema where name not like 'sqlite%' and name not like 'goose%' order by name")
	if err != nil {
		return nil, err
	}
	return collect(rows, func(d *definition) error { return readRow(rows, &d.kind, &d.name, &d.statement) })
}

// definitions checks that the tables and indexes match the migrations. It ignores objects
// that users have added.
func (v *verifier) definitions(ctx context.Context) error {
	schema, err := appliedSchema(ctx, v.archive.reader)
	if err != nil {
		return err
	}
	var applied int64
	err = v.archive.reader.QueryRowContext(ctx,
		"select count(distinct version_id) from goose_db_version where is_applied and version_id between 1 and ?", schema).Scan(&applied)
	if err != nil {
		return err
	}
	if applied != schema {
		v.found(0, "the archive has schema %d, but %d migrations are recorded as applied", schema, applied)
	}
	wanted, err := definitions(ctx, schema)
	if err != nil {
		return err
	}
	found, err := readDefinitions(ctx, v.archive.reader)
	if err != nil {
		return err
	}
	there := map[string]definition{}
	for _, d := range found {
		there[d.name] = d
	}
	for _, want := range wanted {
		switch d, ok := there[want.name]; {
		case !ok:
			v.found(0, "%s %s is missing, but schema %d requires it", want.kind, want.name, schema)
		case d != want:
			v.found(0, "%s %s differs from its definition in schema %d", want.kind, want.name, schema)
		}
	}
	return nil
}
