package archive

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive/rowbatch"
)

// table maps the columns of an SQL table to the fields of a record. Reads and writes share
// the mapping, so they cannot diverge.
type table[T any] struct {
	name    string
	columns []column[T]
}

// column maps a column name to a record's field. The `field` function returns either a
// pointer to the field or an adapter that implements sql.Scanner and driver.Valuer.
type column[T any] struct {
	name  string
	field func(*T) any
}

// without returns the table with all columns but one.
func (t table[T]) without(name string) table[T] {
	var columns []column[T]
	for _, c := range t.columns {
		if c.name != name {
			columns = append(columns, c)
		}
	}
	return table[T]{t.name, columns}
}

// only returns the table with some of its columns.
func (t table[T]) only(names ...string) table[T] {
	var columns []column[T]
	for _, c := range t.columns {
		if slices.Contains(names, c.name) {
			columns = append(columns, c)
		}
	}
	return table[T]{t.name, columns}
}

// fields returns the scan targets for all columns of a record.
func (t table[T]) fields(record *T) []any {
	fields := make([]any, len(t.columns))
	for i, c := range t.columns {
		fields[i] = c.field(record)
	}
	return fields
}

func (t table[T]) names() string {
	names := make([]string, len(t.columns))
	for i, c := range t.columns {
		names[i] = c.name
	}
	return strings.Join(names, ", ")
}

// insert adds a row and returns its id.
func (t table[T]) insert(ctx context.Context, tx *sql.Tx, record T) (int64, error) {
	return t.inserter(ctx, tx)(record)
}

// inserter returns a function like [table.insert] that builds its statement only once.
func (t table[T]) inserter(ctx context.Context, tx *sql.Tx) func(T) (int64, error) {
	var row T
	statement := t.insertion("insert")
	fields := t.fields(&row)
	return func(record T) (int64, error) {
		row = record
		result, err := tx.ExecContext(ctx, statement, fields...)
		if err != nil {
			return 0, err
		}
		return result.LastInsertId()
	}
}

// insertAll inserts rows, replacing any that have the same key.
func (t table[T]) insertAll(ctx context.Context, tx *sql.Tx, records []T) error {
	if len(records) == 0 {
		return nil
	}
	statement, err := tx.PrepareContext(ctx, t.insertion("insert or replace"))
	if err != nil {
		return err
	}
	defer statement.Close()
	var row T
	fields := t.fields(&row)
	for _, row = range records { // assigns the variable that `fields` points into
		if _, err := statement.ExecContext(ctx, fields...); err != nil {
			return err
		}
	}
	return nil
}

func (t table[T]) insertion(verb string) string {
	marks := make([]string, len(t.columns))
	for i, c := range t.columns {
		marks[i] = "?"
		if c.name == "id" && slices.Contains(numberedTables, t.name) {
			marks[i] = "coalesce(?, " + nextNumber(t.name) + ")"
		}
	}
	return verb + " into " + t.name + " (" + t.names() + ") values (" + strings.Join(marks, ", ") + ")"
}

// each calls `take` for each row that matches `rest`, the SQL text after the FROM clause.
func (t table[T]) each(ctx context.Context, db queryer, rest string, args []any, take func(*T) error) error {
	rows, err := db.QueryContext(ctx, "select "+t.names()+" from "+t.name+" "+rest, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	var row, empty T
	fields := t.fields(&row)
	for rows.Next() {
		row = empty
		if err := readRow(rows, fields...); err != nil {
			return err
		}
		if err := take(&row); err != nil {
			return err
		}
	}
	return rows.Err()
}

// eachOfMany is like each, and faster for thousands of rows. See [rowbatch.Each] for the
// supported fields.
func (t table[T]) eachOfMany(ctx context.Context, db *sql.DB, rest string, args []any, take func(*T) error) error {
	var row, empty T
	return eachRow(ctx, db, "select "+t.names()+" from "+t.name+" "+rest, args, t.fields(&row), func() error {
		err := take(&row)
		row = empty
		return err
	})
}

// eachRow is like [rowbatch.Each], and treats a scan error as corruption.
func eachRow(ctx context.Context, db *sql.DB, query string, args, fields []any, take func() error) error {
	err := rowbatch.Each(ctx, db, query, args, fields, take)
	if scan, ok := errors.AsType[*rowbatch.ScanError](err); ok {
		return &unreadable{scan}
	}
	return err
}

// queryer is a pool or a transaction.
type queryer interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// list is a sequence that grows in blocks, to avoid repeatedly copying a slice of tens of
// thousands of records.
type list[T any] struct {
	full  [][]T
	block []T
}

const blockSize = 1024

// listWithCapacity returns a list with preallocated capacity for the given number of records.
func listWithCapacity[T any](records int) list[T] {
	return list[T]{block: make([]T, 0, capacityFor(records))}
}

// capacityFor limits an allocation whose size may come from a corrupt file.
func capacityFor(records int) int { return min(max(records, 0), 1<<20) }

func (l *list[T]) add(t T) {
	if len(l.block) == cap(l.block) && len(l.block) >= blockSize {
		l.full = append(l.full, l.block)
		l.block = make([]T, 0, blockSize)
	}
	l.block = append(l.block, t)
}

// all returns the records as one slice.
func (l *list[T]) all() []T {
	if len(l.full) == 0 {
		return l.block
	}
	return slices.Concat(append(l.full, l.block)...)
}

// collect scans all rows into the list and closes rows.
func (l *list[T]) collect(rows *sql.Rows, scan func(*T) error) error {
	defer rows.Close()
	var t, empty T
	for rows.Next() {
		t = empty
		if err := scan(&t); err != nil {
			return err
		}
		l.add(t)
	}
	return rows.Err()
}
