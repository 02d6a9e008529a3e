package archive

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/benchctl/benchctl/core/sample"
)

// Samples calls take with the samples of each chunk of a run, ordered by phase, thread and
// position. The slice is valid until take returns.
func (a *Archive) Samples(ctx context.Context, id int64, take func(sample.Header, []sample.Sample) error) error {
	doing := fmt.Sprintf("read the samples of run %d", id)
	said, err := a.counts(ctx, doing, []int64{id})
	if err != nil {
		return err
	}
	decoder := sample.NewDecoder()
	var samples []sample.Sample
	var count int64
	err = a.chunks(ctx, id, func(chunk int64, h sample.Header, data []byte) error {
		count += int64(h.Count)
		var err error
		if samples, err = decoder.Decode(samples[:0], data); err != nil {
			return archiveErrorf(ErrDamaged, "run %d, thread %d, chunk %d: %v", id, h.Thread, chunk, err)
		}
		if len(samples) != h.Count {
			return archiveErrorf(ErrDamaged, "run %d, thread %d, chunk %d: contains %d samples, want %d", id, h.Thread, chunk, len(samples), h.Count)
		}
		return take(h, samples)
	})
	if err == nil && said[id].all > 0 && said[id].all != count {
		err = a.incomplete(ctx, doing, id, said[id].all, count)
	}
	return err
}

// chunks calls take for each encoded chunk of a run, ordered by phase, thread and
// position. data is valid until take returns.
func (a *Archive) chunks(ctx context.Context, id int64, take func(chunk int64, h sample.Header, data []byte) error) error {
	return a.someChunks(ctx, id, "", nil, take)
}

// someChunks is like [Archive.chunks], but appends the SQL fragment `and` to the WHERE
// clause.
func (a *Archive) someChunks(ctx context.Context, id int64, and string, args []any, take func(chunk int64, h sample.Header, data []byte) error) error {
	doing := fmt.Sprintf("read the samples of run %d", id)
	rows, err := a.reader.QueryContext(ctx,
		"select id, phase, thread, first, count, data from chunks where run_id = ?"+and+" order by phase, thread, first", append([]any{id}, args...)...)
	if err != nil {
		return explain(a.path, doing, err)
	}
	defer rows.Close()
	for rows.Next() {
		var chunk int64
		var h sample.Header
		var data sql.RawBytes
		if err := readRow(rows, &chunk, &h.Phase, &h.Thread, &h.First, &h.Count, &data); err != nil {
			return explain(a.path, doing, err)
		}
		if err := take(chunk, h, data); err != nil {
			return err
		}
	}
	return explain(a.path, doing, rows.Err())
}
