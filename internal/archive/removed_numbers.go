package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"
)

// SQLite gives a new row the highest id plus one, so it would reuse the numbers of the newest rows after
// their removal. The table removed_numbers prevents that, and explains the gaps to Verify.

// numberedTables are the tables whose ids users see.
var numberedTables = []string{"experiments", "runs", "environments"}

// The values of removed_numbers.cause.
const (
	causeRemove = "remove"
	causeRepair = "repair"
	causeBackup = "backup"
)

type removedRange struct {
	table       string
	first, last int64
	cause       string
	removedAt   time.Time
}

var removedTable = table[removedRange]{"removed_numbers", []column[removedRange]{
	{"table_name", func(r *removedRange) any { return &r.table }},
	{"first", func(r *removedRange) any { return &r.first }},
	{"last", func(r *removedRange) any { return &r.last }},
	{"cause", func(r *removedRange) any { return &r.cause }},
	{"removed_at", func(r *removedRange) any { return moment{&r.removedAt} }},
}}

// nextNumber returns an SQL expression for the id of a new row. It is null if SQLite's own choice is unused.
func nextNumber(table string) string {
	return fmt.Sprintf(`(select max(last) + 1 from removed_numbers
		where table_name = '%[1]s' and last > (select coalesce(max(id), 0) from %[1]s))`, table)
}

// recordRemoved records those of the ids that the table lacks.
func recordRemoved(ctx context.Context, tx *sql.Tx, table, cause string, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}
	_, err := tx.ExecContext(ctx, `
		insert or replace into removed_numbers (table_name, first, last, cause, removed_at)
		select ?, min(value), max(value), ?, ?
		from (select value, value - dense_rank() over (order by value) as island
		      from json_each(?) where value not in (select id from `+table+`))
		group by island`, table, cause, stamp(time.Now()), values(ids)[0])
	return err
}

// unexplainedGaps returns a query for the ranges of a table's ids that are neither in use nor recorded as removed.
func unexplainedGaps(table string) string {
	return fmt.Sprintf(`
		select coalesce(covered, 0) + 1 as first, low - 1 as last
		from (select low, max(high) over (order by low rows between unbounded preceding and 1 preceding) as covered
		      from (select id as low, id as high from %[1]s
		            union all select first, last from removed_numbers where table_name = '%[1]s'))
		where coalesce(covered, 0) + 1 < low`, table)
}

// keepNumbers keeps a repaired archive from reusing any number that can still be read in the original.
func keepNumbers(ctx context.Context, from *Archive, tx *sql.Tx, setAside []int64) error {
	var ranges []removedRange
	err := removedTable.each(ctx, from.reader, "where last >= first", nil, func(r *removedRange) error {
		ranges = append(ranges, *r)
		return nil
	})
	err = errors.Join(from.unlessCorrupt(err), removedTable.insertAll(ctx, tx, ranges))
	if err != nil {
		return err
	}
	for _, name := range []string{experimentTable.name, environmentTable.name} {
		ids, err := readIDs(ctx, from.reader, "select id from "+name)
		err = errors.Join(from.unlessCorrupt(err), recordRemoved(ctx, tx, name, causeRepair, ids))
		if err != nil {
			return err
		}
	}
	return recordRemoved(ctx, tx, runTable.name, causeRepair, setAside)
}

func (a *Archive) unlessCorrupt(err error) error {
	err = explain(a.path, "read", err)
	if errors.Is(err, ErrDamaged) {
		return nil
	}
	return err
}

func readIDs(ctx context.Context, from queryer, query string, args ...any) ([]int64, error) {
	rows, err := from.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	return collect(rows, func(id *int64) error { return readRow(rows, id) })
}

// removals adds a note for each cause of removed numbers.
func (v *verifier) removals(ctx context.Context) error {
	for _, c := range []struct{ cause, text string }{
		{causeRemove, "removed on request"},
		{causeRepair, "removed by a repair"},
		{causeBackup, "not selected for this backup"},
	} {
		var lists []string
		for _, name := range []string{experimentTable.name, runTable.name} {
			ranges, err := readTexts(ctx, v.archive.reader, `select first || iif(last > first, ' to ' || last, '')
				from removed_numbers where table_name = ? and cause = ? order by last`, name, c.cause)
			if err != nil {
				return err
			}
			list := strings.Join(ranges, ", ")
			if !strings.Contains(list, " ") { // a single number takes the singular
				name = strings.TrimSuffix(name, "s")
			}
			if list != "" {
				lists = append(lists, name+" "+list)
			}
		}
		if lists != nil {
			v.note("%s: %s", c.text, strings.Join(lists, "; "))
		}
	}
	return nil
}

// noticeRemoval reports whether anything was removed since its last call. To a reader, rows that vanish
// between two queries look like corruption.
func (a *Archive) noticeRemoval() bool {
	ctx, cancel := context.WithTimeout(context.Background(), lockPoll) // the callers may hold all connections
	defer cancel()
	var ranges int64
	err := a.reader.QueryRowContext(ctx, "select count(*) from main.removed_numbers").Scan(&ranges)
	return err == nil && a.removedRanges.Swap(ranges) != ranges
}

func (a *Archive) removedMeanwhile(doing string) error {
	return archiveErrorf(ErrBusy, "%s: runs were removed from archive %s while it was being read; try again",
		doing, a.path)
}
