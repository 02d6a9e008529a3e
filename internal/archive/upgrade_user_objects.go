package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// userObjects are the indexes, views and triggers that a user has added to an archive,
// as they were before an upgrade.
type userObjects struct {
	objects []userObject // in the order in which they were created
	columns tableColumns
	own     []definition // benchctl's tables and indexes
}

type userObject struct {
	definition
	table  string
	probes []string // statements that use the object; each compiled successfully before the upgrade

	missingColumn string // the column without which a probe did not compile, if any
}

// saveUserObjects records the user's objects in an archive with the given schema version.
// It drops the triggers, which must not fire for rows that a migration rewrites.
func saveUserObjects(ctx context.Context, tx *sql.Tx, schema int64) (saved userObjects, err error) {
	if schema == 0 {
		return saved, nil
	}
	saved.own, err = definitions(ctx, schema)
	if err != nil {
		return saved, err
	}
	err = checkNewNames(ctx, tx, saved.own)
	if err != nil {
		return saved, err
	}
	if saved.columns, err = readColumns(ctx, tx); err != nil {
		return saved, err
	}
	rows, err := tx.QueryContext(ctx,
		"select type, name, tbl_name, sql from sqlite_schema where type in ('index', 'view', 'trigger') and sql is not null order by rowid")
	if err != nil {
		return saved, err
	}
	all, err := collect(rows, func(o *userObject) error { return readRow(rows, &o.kind, &o.name, &o.table, &o.statement) })
	if err != nil {
		return saved, err
	}
	for _, o := range all {
		migrated := slices.ContainsFunc(saved.own, func(d definition) bool { return d.kind == o.kind && d.name == o.name })
		if !migrated && !isResultsView(o.statement) {
			o.findProbes(ctx, tx, saved.columns)
			saved.objects = append(saved.objects, o)
		}
	}
	for _, o := range saved.ofKind("trigger") {
		if err := o.drop(ctx, tx); err != nil {
			return saved, err
		}
	}
	return saved, nil
}

// checkNewNames fails if a user's object has the name of a table or index that the upgrade adds to the definitions `own`.
func checkNewNames(ctx context.Context, tx *sql.Tx, own []definition) error {
	current, err := definitions(ctx, Schema)
	if err != nil {
		return err
	}
	present, err := readDefinitions(ctx, tx)
	for _, other := range present {
		sameName := func(d definition) bool { return strings.EqualFold(d.name, other.name) }
		if other.kind != "trigger" && slices.ContainsFunc(current, sameName) && !slices.ContainsFunc(own, sameName) {
			text := fmt.Sprintf("your %s %q has a name that schema %d needs", other.kind, other.name, Schema)
			if strings.HasPrefix(strings.ToLower(other.name), reservedPrefix) {
				text += " (names that begin with " + reservedPrefix + " are reserved)"
			}
			return &userObjectError{text}
		}
	}
	return err
}

// restore recreates the objects after the migrations. It fails if an object that worked
// before the upgrade no longer works, or may have another result.
func (u userObjects) restore(ctx context.Context, tx *sql.Tx) error {
	if u.columns == nil { // the archive is new
		return nil
	}
	upgraded, err := readColumns(ctx, tx)
	if err != nil {
		return err
	}
	err = u.checkColumns(upgraded)
	if err != nil {
		return err
	}
	now := maps.Clone(u.columns) // Start from the old columns, because some views cannot be compiled until they are restored.
	maps.Copy(now, upgraded)
	if !slices.ContainsFunc(u.ofKind("view"), func(o userObject) bool { return strings.EqualFold(o.name, resultsName) }) {
		now[resultsName] = u.columns[resultsName] // keepEarlierResults has hidden the new columns of benchctl's view
	}
	// Views come before triggers, as dropping a view drops its triggers.
	for _, o := range slices.Concat(u.ofKind("index"), u.ofKind("view"), u.ofKind("trigger")) {
		if err := o.create(ctx, tx, qualify(o.statement, u.columns, now)); err != nil {
			return o.broken(err)
		}
		if o.kind == "view" {
			now.read(ctx, tx, o.name)
		} else if err := o.check(ctx, tx); err != nil { // check now, before a later trigger can cause the error
			return err
		}
	}
	for _, o := range u.ofKind("view") { // Check views last, because a view may use another view that was created later.
		if err := o.check(ctx, tx); err != nil {
			return err
		}
	}
	return u.checkMeanings(now)
}

// checkColumns fails if a migration has rebuilt a table without a column that the user had added to it.
func (u userObjects) checkColumns(upgraded tableColumns) error {
	for _, table := range u.own {
		for _, column := range u.columns[table.name] {
			if !slices.Contains(upgraded[table.name], column) {
				return &userObjectError{fmt.Sprintf("your column %q of table %s would be lost in schema %d", column, table.name, Schema)}
			}
		}
	}
	return nil
}

// checkMeanings fails if a new column may change the result of a view or trigger. Unlike the probes, it also
// covers an object that calls another program's functions.
func (u userObjects) checkMeanings(now tableColumns) error {
	for _, o := range slices.Concat(u.ofKind("view"), u.ofKind("trigger")) {
		column := capturedColumn(qualify(o.statement, u.columns, now), u.columns, now)
		if column == "" && o.kind == "view" {
			column = repeatedColumn(o.name, u.columns, now)
		}
		if column != "" {
			return &userObjectError{fmt.Sprintf("your %s %q uses the name %q, which schema %d gives to a new column", o.kind, o.name, column, Schema)}
		}
	}
	return nil
}

func (u userObjects) ofKind(kind string) []userObject {
	return moreslices.Filter(u.objects, func(o userObject) bool { return o.kind == kind })
}

// findProbes records which uses of the object compile before the upgrade.
func (o *userObject) findProbes(ctx context.Context, tx *sql.Tx, columns tableColumns) {
	for _, probe := range o.uses(columns) {
		err := compile(ctx, tx, probe)
		if err == nil {
			o.probes = append(o.probes, probe)
		} else if o.missingColumn == "" {
			o.missingColumn = missingColumn(err)
		}
	}
}

// uses returns statements that make SQLite resolve the names in a view or trigger. SQLite
// does not resolve these names when the object is created.
func (o userObject) uses(columns tableColumns) []string {
	table := quoteName(o.table)
	switch o.kind {
	case "view":
		return []string{"select * from " + table}
	case "trigger":
		var set []string
		for _, column := range columns[strings.ToLower(o.table)] {
			set = append(set, quoteName(column)+" = null")
		}
		return []string{"insert into " + table + " default values", "update " + table + " set " + strings.Join(set, ", "), "delete from " + table}
	}
	return nil
}

func (o userObject) check(ctx context.Context, tx *sql.Tx) error {
	for _, probe := range o.probes {
		if err := compile(ctx, tx, probe); err != nil {
			return o.broken(err)
		}
	}
	return nil
}

// create executes the statement that defines the object, unless the object already has
// that definition.
func (o userObject) create(ctx context.Context, tx *sql.Tx, statement string) error {
	current, err := readTexts(ctx, tx, "select sql from sqlite_schema where type = ? and name = ?", o.kind, o.name)
	if err != nil || slices.Contains(current, statement) {
		return err
	}
	if o.kind == "view" && len(current) > 0 {
		if err := o.drop(ctx, tx); err != nil {
			return err
		}
	}
	// The statement comes from the archive file. Unlike Exec, Prepare ignores everything
	// after the first statement.
	prepared, err := tx.PrepareContext(ctx, statement)
	if err != nil {
		return err
	}
	defer prepared.Close()
	_, err = prepared.ExecContext(ctx)
	return err
}

func (o userObject) drop(ctx context.Context, tx *sql.Tx) error {
	_, err := tx.ExecContext(ctx, "drop "+o.kind+" "+quoteName(o.name))
	return err
}

func (o userObject) broken(cause error) error {
	if !isStatementError(cause) {
		return cause
	}
	return &userObjectError{fmt.Sprintf("your %s %q would not work with schema %d (%v)", o.kind, o.name, Schema, cause)}
}

// userObjectError explains why an upgrade was rolled back.
type userObjectError struct{ text string }

func (e *userObjectError) Error() string { return e.text }

// preparer is a transaction or a pool of connections.
type preparer interface {
	PrepareContext(ctx context.Context, statement string) (*sql.Stmt, error)
}

// compile compiles a statement without executing it, and returns SQLite's error, if any.
func compile(ctx context.Context, db preparer, statement string) error {
	prepared, err := db.PrepareContext(ctx, statement)
	if err != nil {
		return err
	}
	return prepared.Close()
}

// isStatementError reports whether err was caused by the SQL text rather than by the file
// or the disk.
func isStatementError(err error) bool {
	var lite sqlite3.Error
	return errors.As(err, &lite) && lite.Code == sqlite3.ErrError
}
