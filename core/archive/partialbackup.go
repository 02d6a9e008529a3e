package archive

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// BackupExperiments is like Backup, but builds a new archive from the rows of some experiments, so that the
// file holds nothing of the others. They keep their numbers. It returns ErrUnderWay if one is in progress.
// The tables leads and sizings are not copied: `derive` fills them before the file gets its name.
func (a *Archive) BackupExperiments(ctx context.Context, path string, replace bool, experiments []int64,
	derive func(*Archive) error,
) error {
	return a.writeBackup(path, replace, func(copied string) error {
		err := a.copyExperiments(ctx, copied, experiments)
		if err != nil {
			return err
		}
		into, err := Open(ctx, copied)
		if err != nil {
			return err
		}
		err = derive(into)
		if err == nil { // Close would not report that commits are left in the log
			_, err = into.writer.ExecContext(ctx, "pragma wal_checkpoint(truncate)")
		}
		return errors.Join(err, into.Close())
	})
}

// sharedBackupRows returns the rows of a partial backup that copyRun does not find from a run.
func sharedBackupRows() []rowSet {
	// After a merge, a workload of the same name and version may be another experiment's.
	const unambiguous = " and (name, version) in (select name, version from workloads group by 1, 2 having count(*) = 1)"
	return []rowSet{
		{experimentTable.name, "id in " + chosenExperiments},
		{workloadTable.name, workloadAwaitedBy(chosenExperiments) + unambiguous},
		{acceptanceTable.name, chosenAcceptances},
	}
}

func (a *Archive) copyExperiments(ctx context.Context, path string, experiments []int64) (err error) {
	from, err := a.reader.Conn(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	// The unfinished query holds a read snapshot for all other reads on this connection.
	snapshot, err := from.QueryContext(ctx, "select name from main.sqlite_schema")
	if err != nil {
		return err
	}
	defer snapshot.Close()
	snapshot.Next()
	err = errors.Join(snapshot.Err(), a.checkEnded(ctx, from, experiments))
	if err != nil {
		return err
	}
	_, err = prepare(ctx, path)
	if err != nil {
		return err
	}
	into, err := connect(path, "mode=rw&_txlock=immediate&_foreign_keys=true", 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, into.Close()) }()
	return copyExperimentRows(ctx, from, into, experiments)
}

func copyExperimentRows(ctx context.Context, from queryer, into *sql.DB, experiments []int64) error {
	for _, rows := range sharedBackupRows() {
		err := transact(ctx, into, func(tx *sql.Tx) error { return rows.copy(ctx, from, tx, "insert", experiments) })
		if err != nil {
			return err
		}
	}
	runs, err := readIDs(ctx, from, "select id"+fromChosenRuns+" order by id", values(experiments)...)
	if err != nil {
		return err
	}
	for _, id := range runs { // a single transaction would need as much space again for its log
		err = transact(ctx, into, func(tx *sql.Tx) error { return copyRun(ctx, from, tx, id) })
		if err != nil {
			return err
		}
	}
	for _, name := range []string{experimentTable.name, runTable.name} {
		_, err = into.ExecContext(ctx, `insert into removed_numbers (table_name, first, last, cause, removed_at)
			select ?, first, last, ?, ? from (`+unexplainedGaps(name)+")", name, causeBackup, stamp(time.Now()))
		if err != nil {
			return err
		}
	}
	return nil
}
