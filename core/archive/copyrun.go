package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
)

// archivedEnvironment is an environment plus fsync_ns, which only rows from schemas 1 to 4
// have.
type archivedEnvironment struct {
	record.Environment
	fsync sql.NullInt64
}

func (e archivedEnvironment) unnumbered() archivedEnvironment {
	e.ID = 0
	return e
}

var wholeEnvironmentTable = func() table[archivedEnvironment] {
	whole := table[archivedEnvironment]{environmentTable.name, []column[archivedEnvironment]{
		{"fsync_ns", func(e *archivedEnvironment) any { return &e.fsync }},
	}}
	for _, c := range environmentTable.columns {
		whole.columns = append(whole.columns, column[archivedEnvironment]{c.name, func(e *archivedEnvironment) any { return c.field(&e.Environment) }})
	}
	return whole
}()

// archivedChunk is a row of the chunks table, without its data.
type archivedChunk struct {
	run int64
	sample.Header
}

// checked is a scan target that verifies a chunk's checksum and discards the data.
type checked struct{}

func (checked) Scan(value any) error {
	data, _ := value.([]byte)
	return sample.Check(data)
}

var chunkTable = table[archivedChunk]{"chunks", []column[archivedChunk]{
	{"run_id", func(c *archivedChunk) any { return &c.run }},
	{"phase", func(c *archivedChunk) any { return &c.Phase }},
	{"thread", func(c *archivedChunk) any { return &c.Thread }},
	{"first", func(c *archivedChunk) any { return &c.First }},
	{"count", func(c *archivedChunk) any { return &c.Count }},
	{"data", func(*archivedChunk) any { return checked{} }},
}}

// runCopier is a table whose rows can be copied from another archive.
type runCopier interface {
	bring(ctx context.Context, m *merger, from queryer, tx *sql.Tx, given map[string]any, rest string, args ...any) (last int64, err error)
}

// ofRun lists the tables that hold a run's rows, with the order in which the rows are
// copied.
var ofRun = []struct {
	table runCopier
	order string
}{
	{phaseTable, "phase"}, {summaryTable, "rowid"}, {threadSecondTable, "phase, thread, op, second"}, {nodeSecondTable, "node, second"},
	{failureTable, "phase, op, status"}, {verdictTable, "rowid"}, {eventTable, "id"}, {faultTable, "fault"},
	{hostTable, "process"}, {clockTable, "process, at_ns"}, {chunkTable, "phase, thread, first"},
	{groupTable, "phase, client_group"}, {groupSummaryTable, "rowid"},
	{serverMetricTable, "metric"}, {serverSecondTable, "at_ns, node, metric"}, {serverPhaseTable, "phase, node, metric"},
	{serverScrapeTable, "phase, node"}, {profileTable, "phase, node, kind"}, {phaseValueTable, "phase, name"},
	{evidenceTable, "run_id"},
}

// theirs marks an error as coming from the source archive of a merge.
type theirs struct{ explained, cause error }

func (t *theirs) Error() string { return t.explained.Error() }
func (t *theirs) Unwrap() error { return t.explained }

func (m *merger) theirs(err error) error {
	if err == nil {
		return nil
	}
	return &theirs{explain(m.from.path, "merge", err), err}
}

// bring copies one run with all its rows, or skips the run if it is corrupt.
func (m *merger) bring(ctx context.Context, into *Archive, id int64) error {
	conn, err := m.from.reader.Conn(ctx)
	if err != nil {
		return m.theirs(err)
	}
	defer conn.Close()
	// The unfinished query holds a read snapshot for all other reads on this connection.
	rows, err := conn.QueryContext(ctx, "select uid, experiment, environment from runs where id = ?", id)
	if err != nil {
		return m.theirs(err)
	}
	defer rows.Close()
	if !rows.Next() {
		return m.theirs(rows.Err()) // nil if the run was deleted in the meantime
	}
	var uid string
	var experiment, environment int64
	if err := readRow(rows, &uid, &experiment, &environment); err != nil {
		return m.theirs(err)
	}

	var samples int64
	present := false
	err = into.commitDurably(ctx, fmt.Sprintf("merge run %d of %s", id, m.from.path), func(tx *sql.Tx) error {
		err := tx.QueryRowContext(ctx, "select exists (select 1 from runs where uid = ?)", uid).Scan(&present)
		if err != nil || present { // a concurrent merge has copied the run
			return err
		}
		run, err := runTable.bring(ctx, m, conn, tx,
			map[string]any{"id": nil, "experiment": m.experiments[experiment], "environment": m.environments[environment]}, "where id = ?", id)
		if err != nil {
			return err
		}
		for _, of := range ofRun {
			if _, err := of.table.bring(ctx, m, conn, tx, map[string]any{"run_id": run}, "where run_id = ? order by "+of.order, id); err != nil {
				return err
			}
		}
		samples, err = m.whole(ctx, tx, run)
		return err
	})
	var foreign *theirs
	switch {
	case errors.As(err, &foreign) && errors.Is(err, ErrDamaged):
		m.LeftOut = append(m.LeftOut, LeftOut{RunID: id, Why: "the run is corrupt: " + foreign.cause.Error(), damaged: true})
		return nil
	case err != nil:
		return err
	case present:
		m.Present++
	default:
		m.Runs++
		m.Samples += samples
		m.removed.count(id)
	}
	return nil
}

// whole checks that a copied run is complete and returns its number of samples. A corrupt
// page can lose rows without causing a read error.
func (m *merger) whole(ctx context.Context, tx *sql.Tx, run int64) (samples int64, err error) {
	var said, summarised int64
	var dropped bool
	var sealed string
	err = tx.QueryRowContext(ctx, `
		select (select coalesce(sum(count), 0) from chunks where run_id = ?1), (select coalesce(sum(samples), 0) from phases where run_id = ?1),
		       (select coalesce(sum(ops + errors), 0) from summaries where run_id = ?1), pruned_at is not null, coalesce(seal, '')
		from runs where id = ?1`, run).Scan(&samples, &said, &summarised, &dropped, &sealed)
	if err != nil {
		return 0, err
	}
	if said > 0 && (said != summarised || said != samples && !dropped) {
		return 0, m.theirs(unreadablef("sample counts differ: %d in the run, %d in its summaries, %d in its chunks", said, summarised, samples))
	}
	other, err := changed(ctx, tx, run, sealed, dropped)
	var bad *unreadable
	switch {
	case errors.As(err, &bad):
		return 0, m.theirs(err)
	case err != nil:
		return 0, err
	case other != nil && other.shared: // the row may have been in the destination already
		return 0, m.theirs(unreadablef("the run's rows in table %s were modified in one of the two archives after the run ended", other.table))
	case other != nil:
		return 0, m.theirs(unreadablef("its rows in table %s were modified after the run ended", other.table))
	}
	// Older releases could import and seal summaries with impossible values, which readers
	// reject.
	err = summaryTable.without("hdr").each(ctx, tx, "where run_id = ?", []any{run}, plausible)
	if err == nil {
		_, err = readEvidence(ctx, tx, run)
	}
	if errors.As(err, &bad) {
		return 0, m.theirs(err)
	}
	return samples, err
}

// bring copies rows from another archive and returns the id of the last row. The map
// `given` overrides the values of some columns, and the other columns are copied
// unchanged. It rejects rows that cannot be read back.
func (t table[T]) bring(ctx context.Context, m *merger, from queryer, tx *sql.Tx, given map[string]any, rest string, args ...any) (last int64, err error) {
	rows, err := from.QueryContext(ctx, "select "+t.names()+" from "+t.name+" "+rest, args...)
	if err != nil {
		return 0, m.theirs(err)
	}
	defer rows.Close()
	statement, err := tx.PrepareContext(ctx, t.insertion("insert"))
	if err != nil {
		return 0, err
	}
	defer statement.Close()
	var row T
	read := t.fields(&row)
	values, copied := make([]any, len(t.columns)), make([]any, len(t.columns))
	for i := range values {
		copied[i] = &values[i]
	}
	for rows.Next() {
		if err := errors.Join(readRow(rows, read...), readRow(rows, copied...)); err != nil {
			return 0, m.theirs(err)
		}
		for i, c := range t.columns {
			if value, is := given[c.name]; is {
				values[i] = value
			}
		}
		result, err := statement.ExecContext(ctx, values...)
		var refused sqlite3.Error
		if errors.As(err, &refused) && refused.Code == sqlite3.ErrConstraint {
			return 0, m.theirs(unreadablef("invalid row in table %s: %w", t.name, err))
		}
		if err != nil {
			return 0, err
		}
		if last, err = result.LastInsertId(); err != nil {
			return 0, err
		}
	}
	return last, m.theirs(rows.Err())
}
