package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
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
	bring(ctx context.Context, m *merger, from queryer, tx *sql.Tx, given map[string]any, onConflict, rest string, args ...any) error
}

// copiedRows is a table that holds a run's rows, with the order in which the rows are copied.
type copiedRows struct {
	table runCopier
	order string
}

// prunedOfRun lists the tables that a prune empties.
var prunedOfRun = []copiedRows{{chunkTable, "phase, thread, first"}, {profileTable, "phase, node, kind"}}

// ofRun lists all tables that hold a run's rows.
var ofRun = append([]copiedRows{
	{phaseTable, "phase"}, {summaryTable, "rowid"}, {threadSecondTable, "phase, thread, op, second"}, {nodeSecondTable, "node, second"},
	{failureTable, "phase, op, status"}, {verdictTable, "rowid"}, {eventTable, "id"}, {faultTable, "fault"},
	{hostTable, "process"}, {clockTable, "process, at_ns"},
	{groupTable, "phase, client_group"}, {groupSummaryTable, "rowid"},
	{serverMetricTable, "metric"}, {serverSecondTable, "at_ns, node, metric"}, {serverPhaseTable, "phase, node, metric"},
	{serverScrapeTable, "phase, node"}, {phaseValueTable, "phase, name"},
	{evidenceTable, "run_id"},
}, prunedOfRun...)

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

// bring copies one run, or what the destination's copy of it lacks. It skips the run if it is corrupt.
func (m *merger) bring(ctx context.Context, into *Archive, id int64) error {
	err := m.checkKilled(ctx, id)
	if err == nil {
		err = m.transfer(ctx, into, id)
	}
	return m.leaveCorrupt(id, err)
}

// checkKilled checks the samples of a killed run, which has no seal or summaries that would reveal corruption.
func (m *merger) checkKilled(ctx context.Context, id int64) error {
	if !m.killed[id] {
		return nil
	}
	var run record.Run
	err := runTable.each(ctx, m.from.reader, "where id = ?", []any{id}, func(r *archivedRun) error {
		run = r.Run
		return nil
	})
	if err != nil || run.State != record.Running {
		return m.theirs(err)
	}
	_, damage, err := m.from.recount(ctx, run)
	return m.theirs(errors.Join(damage, err))
}

func (m *merger) transfer(ctx context.Context, into *Archive, id int64) error {
	conn, err := m.from.reader.Conn(ctx)
	if err != nil {
		return m.theirs(err)
	}
	defer conn.Close()
	// The unfinished query holds a read snapshot for all other reads on this connection.
	rows, err := conn.QueryContext(ctx, "select uid, experiment, environment, state from runs where id = ?", id)
	if err != nil {
		return m.theirs(err)
	}
	defer rows.Close()
	if !rows.Next() {
		if rows.Err() == nil {
			m.leave(id, whyVanished)
		}
		return m.theirs(rows.Err())
	}
	source := record.Run{ID: id}
	if err := readRow(rows, &source.UID, &source.Experiment, &source.Environment, &source.State); err != nil {
		return m.theirs(err)
	}

	var run, samples int64
	var action copyAction
	err = into.commitDurably(ctx, fmt.Sprintf("merge run %d of %s", id, m.from.path), func(tx *sql.Tx) (err error) {
		// The action is chosen under the lock, because a concurrent merge or prune may have changed the destination.
		run, err = findRun(ctx, tx, source.UID)
		if err != nil {
			return err
		}
		action = addRun
		if run != 0 {
			action, err = m.chooseAction(ctx, runPlace{conn, id}, runPlace{tx, run})
		}
		switch {
		case err != nil || !action.copies():
			return err
		case action == restoreSamples && source.State != record.Running:
			err = m.copySamples(ctx, conn, tx, id, run)
		default:
			run, err = m.copyWhole(ctx, conn, tx, source, run)
		}
		if err == nil {
			samples, err = m.whole(ctx, tx, run)
		}
		return err
	})
	if err != nil {
		return err
	}
	m.Samples += samples
	m.count(id, action)
	if action.copies() && source.State == record.Running {
		return into.settleOrphan(ctx, run) // if this is interrupted, the next writer does it
	}
	return nil
}

// findRun returns the id of a run, or 0 if the archive lacks it.
func findRun(ctx context.Context, tx *sql.Tx, uid string) (id int64, err error) {
	err = tx.QueryRowContext(ctx, "select coalesce(max(id), 0) from runs where uid = ?", uid).Scan(&id)
	return id, err
}

// overwriteRun updates a replaced run's row instead of deleting it, so that it keeps its number, and the rows of a
// user's tables that refer to it.
var overwriteRun = func() string {
	names := runTable.without("id").names()
	return " on conflict (uid) do update set (" + names + ") = (excluded." + strings.ReplaceAll(names, ", ", ", excluded.") + ")"
}()

// copyWhole copies all rows of a run, and returns its id in the destination. They replace those of the run `replaced`, unless that is 0.
func (m *merger) copyWhole(ctx context.Context, from queryer, tx *sql.Tx, source record.Run, replaced int64) (int64, error) {
	if replaced != 0 {
		err := emptyRun(ctx, tx, replaced)
		if err != nil {
			return 0, err
		}
	}
	given := map[string]any{"id": nil, "experiment": m.experiments[source.Experiment], "environment": m.environments[source.Environment]}
	err := runTable.bring(ctx, m, from, tx, given, overwriteRun, "where id = ?", source.ID)
	if err != nil {
		return 0, err
	}
	run, err := findRun(ctx, tx, source.UID)
	if err != nil {
		return 0, err
	}
	return run, m.copyRows(ctx, from, tx, ofRun, source.ID, run)
}

// emptyRun deletes a run's rows in all tables but runs, and outdates its experiment's leads and sizings.
func emptyRun(ctx context.Context, tx *sql.Tx, run int64) error {
	for _, name := range slices.Backward(runDetailTables()) {
		_, err := tx.ExecContext(ctx, "delete from "+name+" where run_id = ?", run)
		if err != nil {
			return err
		}
	}
	return outdateDerived(ctx, tx, run)
}

// outdateDerived has the leads and sizings of a run's experiment derived again.
func outdateDerived(ctx context.Context, tx *sql.Tx, run int64) error {
	_, err := tx.ExecContext(ctx, "delete from derivations where experiment = (select experiment from runs where id = ?)", run)
	return err
}

// copySamples undoes the prune of a run.
func (m *merger) copySamples(ctx context.Context, from queryer, tx *sql.Tx, source, run int64) error {
	err := deleteSamples(ctx, tx, run) // a corrupt run may have lost only some
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "update runs set pruned_at = null where id = ?", run)
	if err != nil {
		return err
	}
	return m.copyRows(ctx, from, tx, prunedOfRun, source, run)
}

func (m *merger) copyRows(ctx context.Context, from queryer, tx *sql.Tx, tables []copiedRows, source, run int64) error {
	for _, of := range tables {
		err := of.table.bring(ctx, m, from, tx, map[string]any{"run_id": run}, "", "where run_id = ? order by "+of.order, source)
		if err != nil {
			return err
		}
	}
	return nil
}

// whole checks that a copied run is complete and returns its number of samples. A corrupt
// page can lose rows without causing a read error.
func (m *merger) whole(ctx context.Context, tx *sql.Tx, run int64) (samples int64, err error) {
	var inPhases, summarised int64
	var pruned bool
	var sealed string
	err = tx.QueryRowContext(ctx, `
		select (select coalesce(sum(count), 0) from chunks where run_id = ?1), (select coalesce(sum(samples), 0) from phases where run_id = ?1),
		       (select coalesce(sum(ops + errors), 0) from summaries where run_id = ?1), pruned_at is not null, coalesce(seal, '')
		from runs where id = ?1`, run).Scan(&samples, &inPhases, &summarised, &pruned, &sealed)
	if err != nil {
		return 0, err
	}
	chunksDiffer := inPhases != samples && !pruned
	if inPhases > 0 && (inPhases != summarised || chunksDiffer) {
		return 0, m.theirs(unreadablef("sample counts differ: %d in the run, %d in its summaries, %d in its chunks", inPhases, summarised, samples))
	}
	other, err := changed(ctx, tx, run, sealed, pruned)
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

// bring copies rows from another archive. The map `given` overrides the values of some
// columns, and the other columns are copied unchanged. `onConflict` is an upsert clause, or
// empty. It rejects rows that cannot be read back.
func (t table[T]) bring(ctx context.Context, m *merger, from queryer, tx *sql.Tx, given map[string]any, onConflict, rest string, args ...any) error {
	rows, err := from.QueryContext(ctx, "select "+t.names()+" from "+t.name+" "+rest, args...)
	if err != nil {
		return m.theirs(err)
	}
	defer rows.Close()
	statement, err := tx.PrepareContext(ctx, t.insertion("insert")+onConflict)
	if err != nil {
		return err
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
			return m.theirs(err)
		}
		for i, c := range t.columns {
			if value, is := given[c.name]; is {
				values[i] = value
			}
		}
		_, err := statement.ExecContext(ctx, values...)
		var refused sqlite3.Error
		if errors.As(err, &refused) && refused.Code == sqlite3.ErrConstraint {
			return m.theirs(unreadablef("invalid row in table %s: %w", t.name, err))
		}
		if err != nil {
			return err
		}
	}
	return m.theirs(rows.Err())
}
