package archive

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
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

// InheritedWorkloads returns the workloads of some experiments whose text may come from another experiment.
// An archive keeps the text with which a workload was first archived, so that is the case if an earlier
// experiment has the workload too. A missing earlier experiment counts, because its workloads are unknown.
func (a *Archive) InheritedWorkloads(ctx context.Context, experiments []int64) ([]record.Workload, error) {
	inherited, err := readInheritedWorkloads(ctx, a.reader, experiments)
	return inherited, explain(a.path, "read workloads", err)
}

func readInheritedWorkloads(ctx context.Context, from queryer, experiments []int64) ([]record.Workload, error) {
	if len(experiments) == 0 {
		return nil, nil
	}
	chosen := values(experiments)[0]
	var needed []record.Workload
	ofChosen := "where " + workloadUsedBy(chosenExperiments) + " or " + workloadAwaitedBy(chosenExperiments)
	err := workloadTable.each(ctx, from, ofChosen+" order by name, version", []any{chosen}, func(w *record.Workload) error {
		needed = append(needed, *w)
		return nil
	})
	if err != nil {
		return nil, err
	}
	const earlier = "(select id from experiments where id < ?2 and id not in " + chosenExperiments + ")"
	var inherited []record.Workload
	for _, w := range needed {
		// If no experiment has run the workload yet, any of them may be the first that planned it.
		first, err := readIDs(ctx, from, "select coalesce(min(experiment), ?2)"+fromChosenRuns+" and workload_sha256 = ?3",
			chosen, slices.Max(experiments), w.SHA256)
		if err != nil {
			return nil, err
		}
		found, err := readIDs(ctx, from, `select 1 from workloads where sha256 = ?3 and (
			(select count(*) from experiments where id < ?2) < ?2 - 1 or `+workloadUsedBy(earlier)+" or "+workloadAwaitedBy(earlier)+")",
			chosen, first[0], w.SHA256)
		if err != nil {
			return nil, err
		}
		if len(found) > 0 {
			inherited = append(inherited, w)
		}
	}
	return inherited, nil
}

// sharedBackupRows returns the rows of a partial backup that copyRun does not find from a run.
func sharedBackupRows() []rowSet {
	// After a merge, a workload of the same name and version may be another experiment's.
	const unambiguous = " and (name, version) in (select name, version from workloads group by 1, 2 having count(*) = 1)"
	return []rowSet{
		{experimentTable.name, "id in " + chosenExperiments},
		{noteTable.name, "experiment in " + chosenExperiments},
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
