package rowbatch

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/mattn/go-sqlite3"
)

func open(t *testing.T) *sql.DB {
	t.Helper()
	if err := Register(); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite3", ":memory:")
	if err != nil {
		t.Fatal(err)
	}
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { db.Close() })
	return db
}

// numbered returns a query of columns for the numbers i from 1 to n.
func numbered(n int, columns string) string {
	return fmt.Sprintf("with recursive n (i) as (select 1 union all select i + 1 from n where i < %d) select %s from n", n, columns)
}

// anything keeps the value that it scans.
type anything struct{ value any }

func (a *anything) Scan(value any) error {
	a.value = value
	return nil
}

func TestValuesEqualThoseOfDatabaseSQL(t *testing.T) {
	db := open(t)
	for _, expression := range []string{
		"null", "i - 300", "i * 1000003 * (i % 3 - 1)", "9223372036854775807", "-9223372036854775807 - 1", "i / 7.0", "9e999",
		"''", "'a' || char(0) || 'é'", "'text ' || (i % 3)", "'text ' || (i % 700)", "substr('abcdefghijklmnopqrstuvwxyz', 1, i % 27)",
		"iif(i % 500, 'short', hex(zeroblob(40000)))", "x''", "cast(i as blob)", "case i % 4 when 0 then i when 1 then 'x' when 2 then 0.5 end",
	} {
		query := numbered(3000, "i, "+expression)
		rows, err := db.Query(query)
		if err != nil {
			t.Fatal(err)
		}
		var got, want []any
		var i int
		var a anything
		for rows.Next() {
			if err := rows.Scan(&i, &a); err != nil {
				t.Fatal(err)
			}
			want = append(want, i, a.value)
		}
		err = Each(t.Context(), db, query, nil, []any{&i, &a}, func() error {
			got = append(got, i, a.value)
			return nil
		})
		if err = errors.Join(err, rows.Err()); err != nil || len(got) != 6000 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %d values differ from the %d of database/sql (%v)", expression, len(got), len(want), err)
		}
	}
}

func TestFieldsAndArguments(t *testing.T) {
	type name string
	type row struct {
		name         name
		number, real string
		n            int
		f            float64
	}
	var got row
	err := Each(t.Context(), open(t), "select ?, 1234, 0.5, value, 2 from json_each(?)", []any{"it's", 7}, []any{&got.name, &got.number, &got.real, &got.n, &got.f}, func() error { return nil })
	if want := (row{"it's", "1234", "0.5", 7, 2}); err != nil || got != want {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
}

func TestErrors(t *testing.T) {
	db := open(t)
	var n int64
	each := func(ctx context.Context, query string, take func() error) error {
		return Each(ctx, db, query, nil, []any{&n}, take)
	}
	none := func() error { return nil }
	for _, query := range []string{"select null as x", "select 'one' as x", "select 0.5 as x"} {
		var scan *ScanError
		if err := each(t.Context(), query, none); !errors.As(err, &scan) || scan.Column != "x" {
			t.Errorf("%s: got %v, want a ScanError for x", query, err)
		}
	}
	for _, query := range []string{
		"", "selec", "create table t (x)", "select 1 from missing", numbered(50000, "iif(i < 50000, i, json('{'))"),
		"select length(data) from benchctl_row_batches('select 1', x'')",
	} {
		var lite sqlite3.Error
		if err := each(t.Context(), query, none); !errors.As(err, &lite) || lite.Code != sqlite3.ErrError {
			t.Errorf("%.40s: got %v, want SQLITE_ERROR", query, err)
		}
	}
	for _, arguments := range []string{"x'01'", "x'ffffffff00'"} {
		if err := db.QueryRow("select length(data) from benchctl_row_batches('select ?', " + arguments + ")").Scan(&n); err == nil {
			t.Errorf("the arguments %s were accepted", arguments)
		}
	}
	if err := each(t.Context(), "select 1, 2", none); err == nil {
		t.Error("two columns were scanned into one field")
	}
	if err := each(t.Context(), "select 1 where false", func() error { return errors.New("a row") }); err != nil {
		t.Errorf("no rows: %v", err)
	}
	stop := errors.New("stop")
	if err := each(t.Context(), numbered(1<<40, "i"), func() error { return stop }); !errors.Is(err, stop) {
		t.Errorf("got %v, want the callback's error", err)
	}
	// After the first batches, the query finds no more rows, so only an interrupt can end it.
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := each(ctx, numbered(1<<40, "i")+" where i < 20000", func() error { cancel(); return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want a cancellation", err)
	}
}

func TestRowsDoNotAllocate(t *testing.T) {
	const rows = 20000
	db, query := open(t), numbered(rows, "i * 1000, i / 3.0, '"+strings.Repeat("long ", 40)+"' || (i % 2)")
	var n int64
	var f float64
	var text string
	allocations := testing.AllocsPerRun(1, func() {
		if err := Each(t.Context(), db, query, nil, []any{&n, &f, &text}, func() error { return nil }); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > rows/50 {
		t.Errorf("%v allocations for %d rows", allocations, rows)
	}
}
