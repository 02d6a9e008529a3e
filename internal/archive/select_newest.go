package archive

import "context"

// Newest returns the ids of the most recently started run and of the most recent
// experiment that is not an import. An id is 0 if there is no such run or experiment.
// After a merge, the newest entries need not have the highest ids.
func (a *Archive) Newest(ctx context.Context) (run, experiment int64, err error) {
	const doing = "read the newest run"
	runs, err := a.NewestRuns(ctx, 0, 1)
	if err != nil {
		return 0, 0, err
	}
	if len(runs) > 0 {
		run = runs[0]
	}
	// The inner limit makes SQLite sort first even without the index experiments_created, so that
	// it reads the runs of only the newest experiments.
	err = a.reader.QueryRowContext(ctx, `select coalesce((select id from (select id from experiments order by created_at desc, id desc limit -1) e
		where not exists (select 1 from runs where experiment = e.id and origin is not null) and not `+isEmptyImport+` limit 1), 0)`).Scan(&experiment)
	if err != nil {
		return 0, 0, explain(a.path, doing, err)
	}
	return run, experiment, a.indexIntactIfSmall(ctx, doing, "experiments", "experiments_created")
}

// NewestRuns returns the ids of at most n runs, the most recently started first. It omits the
// first `skip` of them.
func (a *Archive) NewestRuns(ctx context.Context, skip, n int) ([]int64, error) {
	const doing = "read the newest runs"
	rows, err := a.reader.QueryContext(ctx, "select id from runs order by started_at desc, id desc limit ? offset ?", n, skip)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	ids, err := collect(rows, func(id *int64) error { return readRow(rows, id) })
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	return ids, a.indexIntactIfSmall(ctx, doing, "runs", "runs_started")
}

// NewestExperiments returns the ids of all experiments, including imports, the newest first.
func (a *Archive) NewestExperiments(ctx context.Context) ([]int64, error) {
	const doing = "read the newest experiments"
	rows, err := a.reader.QueryContext(ctx, "select id from experiments order by created_at desc, id desc")
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	ids, err := collect(rows, func(id *int64) error { return readRow(rows, id) })
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	return ids, a.indexIntactIfSmall(ctx, doing, "experiments", "experiments_created")
}

// isEmptyImport is the SQL condition that the experiment e is an import without runs. It reads the plan only if there are no runs.
const isEmptyImport = `iif(exists (select 1 from runs where experiment = e.id), 0,
	(select plan from experiments where id = e.id) = '` + importPlan + "')"

// EmptyImports returns the ids of the imported experiments that have no runs. An interrupted merge can leave
// one, and so could any merge up to 0.12.0.
func (a *Archive) EmptyImports(ctx context.Context) ([]int64, error) {
	ids, err := readEmptyImports(ctx, a.reader)
	return ids, explain(a.path, "look for empty imports", err)
}

func readEmptyImports(ctx context.Context, from queryer) ([]int64, error) {
	return readIDs(ctx, from, "select id from experiments e where "+isEmptyImport)
}

// CountRuns returns the number of runs.
func (a *Archive) CountRuns(ctx context.Context) (n int, err error) {
	err = a.reader.QueryRowContext(ctx, countRuns).Scan(&n)
	return n, explain(a.path, "count runs", err)
}

// ValuesOf is like [Archive.Values] for the given runs. It fails if any of them is corrupt.
func (a *Archive) ValuesOf(ctx context.Context, ids []int64, keys []string, take func(run int64, values []string)) error {
	take, err := a.withDerivedValues(ctx, keys, take)
	if err != nil {
		return err
	}
	return a.valuesOf(ctx, keys, ids, take)
}

// indexIntactIfSmall checks that an index of indexedSchema has as many rows as the index on the
// table's uids. In a large archive, only Verify checks that.
func (a *Archive) indexIntactIfSmall(ctx context.Context, doing, table, index string) error {
	if a.schema < indexedSchema || !a.isSmall() {
		return nil
	}
	// A plain count(*) would use the smallest index instead of the named one.
	count := func(index string) string {
		return "(select count(id + 0) from main." + table + " indexed by " + index + ")"
	}
	var found, want int
	if err := a.reader.QueryRowContext(ctx, "select "+count(index)+", "+count(table+"_uid")).Scan(&found, &want); err != nil {
		return explain(a.path, doing, err)
	}
	if found != want {
		return a.disagree(doing, "index %s has %d rows for %d %s", index, found, want, table)
	}
	return nil
}
