package archive

import (
	"context"
	"database/sql"
	"errors"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// UnderWay returns the id of the newest run in progress, or 0 if there is none.
func (a *Archive) UnderWay(ctx context.Context) (int64, error) {
	const doing = "find runs in progress"
	rows, err := a.reader.QueryContext(ctx, "select id, owner from runs where state = 'running' order by id desc")
	if err != nil {
		return 0, explain(a.path, doing, err)
	}
	type owned struct {
		id    int64
		owner string
	}
	found, err := collect(rows, func(o *owned) error { return readRow(rows, &o.id, &o.owner) })
	if err != nil {
		return 0, explain(a.path, doing, err)
	}
	for _, o := range found {
		if dead, err := a.gone(ctx, o.owner); err == nil && !dead {
			return o.id, nil
		}
	}
	return 0, nil
}

// LoadSeconds returns a run's operations per second, summed over all threads, without watch events.
// Before the second `from`, it reads only the rows that have failures, so those seconds lack successful operations.
// The last seconds are incomplete while the run is in progress.
func (a *Archive) LoadSeconds(ctx context.Context, run int64, from int) ([]record.LoadSecond, error) {
	const doing = "read the per-second metrics of a run"
	query := "select second, sum(iif(" + isUncounted + ", 0, ops)), sum(errors) from thread_seconds " +
		"where run_id = ? and (second >= ? or errors > 0) group by second order by second"
	rows, err := a.reader.QueryContext(ctx, query, run, from)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	found, err := collect(rows, func(s *record.LoadSecond) error { return readRow(rows, &s.Second, &s.Ops, &s.Errors) })
	return found, explain(a.path, doing, err)
}

// NodeSecondsFrom returns the per-second resource usage of a run's processes. `from` is
// the first second to return.
func (a *Archive) NodeSecondsFrom(ctx context.Context, run int64, from int) ([]record.NodeSecond, error) {
	var found list[record.NodeSecond]
	err := nodeSecondTable.each(ctx, a.reader, "where run_id = ? and second >= ? order by second, node", []any{run, from}, func(s *record.NodeSecond) error {
		found.add(*s)
		return nil
	})
	if err != nil {
		return nil, explain(a.path, "read node-seconds", err)
	}
	seconds := found.all()
	return seconds, a.clearUncountedWrites(ctx, run, seconds)
}

// Glimpse calls `take` with the samples of a run's chunks, one chunk at a time. It
// considers only chunks with an id greater than `after`. If these chunks hold more than
// `maxSamples` samples, Glimpse picks evenly spaced chunks that hold about `maxSamples` samples in
// total. It returns the last chunk id, which the caller passes as `after` in the next
// call.
func (a *Archive) Glimpse(ctx context.Context, run, after, maxSamples int64, take func([]sample.Sample)) (last int64, err error) {
	const doing = "read the samples of a run"
	// A unary + stops SQLite from using a column's index. The first call searches by run,
	// and later calls scan the end of the table by id.
	query := "select id, count from chunks where id > ? and +run_id = ? order by id"
	if after == 0 {
		query = "select id, count from chunks where +id > ? and run_id = ? order by id"
	}
	rows, err := a.reader.QueryContext(ctx, query, after, run)
	if err != nil {
		return after, explain(a.path, doing, err)
	}
	type chunk struct{ id, count int64 }
	chunks, err := collect(rows, func(c *chunk) error { return readRow(rows, &c.id, &c.count) })
	if err != nil || len(chunks) == 0 {
		return after, explain(a.path, doing, err)
	}
	total := int64(0)
	for _, c := range chunks {
		total += c.count
	}
	decoder := sample.NewDecoder()
	var samples []sample.Sample
	due := int64(0) // the sample budget so far, multiplied by `total`
	for _, c := range chunks {
		due += c.count * maxSamples
		if total > maxSamples && due < c.count*total {
			continue
		}
		due -= c.count * total
		var data []byte
		err := a.reader.QueryRowContext(ctx, "select data from chunks where id = ?", c.id).Scan(&data)
		if errors.Is(err, sql.ErrNoRows) {
			continue
		}
		if err != nil {
			return after, explain(a.path, doing, err)
		}
		if samples, err = decoder.Decode(samples[:0], data); err != nil {
			return after, archiveErrorf(ErrDamaged, "run %d, chunk %d: %v", run, c.id, err)
		}
		take(samples)
	}
	return chunks[len(chunks)-1].id, nil
}
