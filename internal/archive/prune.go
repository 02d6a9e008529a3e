package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrPruned is returned for samples that were dropped.
var ErrPruned = errors.New("samples dropped")

// Pruned describes the samples that Prune has deleted, or would delete.
type Pruned struct {
	Runs    []int64 `json:"runs"`
	Samples int64   `json:"samples"`
	Bytes   int64   `json:"bytes"`  // size of the samples
	Freed   int64   `json:"freed"`  // bytes returned to the filesystem
	Unused  int64   `json:"unused"` // free bytes left in the file for later runs
	// ProfileBytes is the size of the runs' profiles, which are deleted with the samples.
	ProfileBytes int64 `json:"profile_bytes,omitempty"`
}

// Prunable returns the samples that Prune would delete: the samples of finished runs that
// started before the given time. With no ids, it considers all runs. A partly corrupt run
// that has no summaries keeps its samples.
func (a *Archive) Prunable(ctx context.Context, before time.Time, ids ...int64) (Pruned, error) {
	const doing = "look for samples to drop"
	p := Pruned{Runs: []int64{}}
	rows, err := a.reader.QueryContext(ctx, `
		select c.run_id, sum(c.count), sum(length(c.data)),
			(select coalesce(sum(length(p.data)), 0) from profiles p where p.run_id = c.run_id)
		from chunks c join runs r on r.id = c.run_id`+whereInAnd("r.id", ids)+`
		r.ended_at is not null and r.started_at < ? and exists (select 1 from summaries s where s.run_id = r.id)
		group by c.run_id order by c.run_id`, append(values(ids), stamp(before))...)
	if err != nil {
		return p, explain(a.path, doing, err)
	}
	defer rows.Close()
	for rows.Next() {
		var run, samples, bytes, profiles int64
		if err := readRow(rows, &run, &samples, &bytes, &profiles); err != nil {
			return p, explain(a.path, doing, err)
		}
		p.Runs = append(p.Runs, run)
		p.Samples += samples
		p.Bytes += bytes
		p.ProfileBytes += profiles
	}
	return p, explain(a.path, doing, rows.Err())
}

// Prune deletes the samples that Prunable found and returns their space to the filesystem.
// It also deletes the runs' profiles, and keeps their other data. A run that lacks its
// [Archive.Evidence] gets it in the same transaction.
// Each run is pruned atomically, so repeating an interrupted
// prune resumes it. The progress callback receives the name of the current step, the
// amount done and the total.
func (a *Archive) Prune(ctx context.Context, p Pruned, progress func(doing string, done, total int)) (Pruned, error) {
	before := a.size()
	for i, run := range p.Runs {
		kept, err := a.prepareEvidence(ctx, run)
		if err != nil {
			return p, err
		}
		began := time.Now()
		err = a.commit(ctx, fmt.Sprintf("drop the samples of run %d", run), func(tx *sql.Tx) error {
			err := deleteSamples(ctx, tx, run)
			if err != nil {
				return err
			}
			err = kept.store(ctx, tx)
			if err != nil {
				return err
			}
			_, err = tx.ExecContext(ctx, "update runs set pruned_at = ? where id = ?", stamp(began), run)
			return err
		})
		if err != nil {
			return p, err
		}
		progress("dropping samples", i+1, len(p.Runs))
		if err := yieldLock(ctx, began); err != nil {
			return p, err
		}
	}
	err := a.shrink(ctx, progress)
	if err != nil {
		return p, err
	}
	free, size, err := a.freePages(ctx)
	p.Freed, p.Unused = max(before-a.size(), 0), free*size
	return p, err
}

// deleteSamples deletes a run's samples and profiles.
func deleteSamples(ctx context.Context, tx *sql.Tx, run int64) error {
	for _, of := range parts {
		if !of.pruned {
			continue
		}
		_, err := tx.ExecContext(ctx, "delete from "+of.table+" where run_id = ?", run)
		if err != nil {
			return err
		}
	}
	return nil
}

// size returns the size of the file plus its write-ahead log.
func (a *Archive) size() (bytes int64) {
	for _, suffix := range []string{"", "-wal"} {
		if file, err := os.Stat(a.path + suffix); err == nil {
			bytes += file.Size()
		}
	}
	return bytes
}

func (a *Archive) freePages(ctx context.Context) (pages, size int64, err error) {
	err = a.reader.QueryRowContext(ctx, "select freelist_count, page_size from pragma_freelist_count, pragma_page_size").Scan(&pages, &size)
	return pages, size, explain(a.path, shrinking, err)
}

const shrinking = "reclaim disk space"

// vacuumPages is the number of pages released per transaction, which takes a few
// milliseconds.
var vacuumPages = 1000 // tests lower it

// shrink releases the file's free pages in small batches, so that concurrent readers and
// writers are barely delayed.
func (a *Archive) shrink(ctx context.Context, progress func(doing string, done, total int)) error {
	if err := a.rewrite(ctx); err != nil {
		return err
	}
	all, _, err := a.freePages(ctx)
	for left := all; left > 0 && err == nil; {
		began, before := time.Now(), left
		if err := a.commit(ctx, shrinking, func(tx *sql.Tx) error { return vacuum(ctx, tx) }); err != nil {
			return err
		}
		left, _, err = a.freePages(ctx)
		if left >= before {
			break // incremental vacuum is off, because [Archive.rewrite] was skipped
		}
		progress("reclaiming disk space", int(all-left), int(all))
		if err := yieldLock(ctx, began); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}
	// The file shrinks only at the checkpoint or, if a reader still holds an older
	// snapshot, after that reader has finished.
	var busy, frames, moved int
	err = a.writer.QueryRowContext(ctx, "pragma wal_checkpoint(truncate)").Scan(&busy, &frames, &moved)
	return explain(a.path, shrinking, err)
}

// vacuum releases up to vacuumPages pages. SQLite releases one page for each result row
// that is read.
func vacuum(ctx context.Context, tx *sql.Tx) error {
	rows, err := tx.QueryContext(ctx, fmt.Sprintf("pragma incremental_vacuum(%d)", vacuumPages))
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
	}
	return rows.Err()
}

// rewrite enables incremental vacuum in an archive that was created without it. Enabling
// it needs a full VACUUM, which is slow and blocks other writers. The rewrite is therefore
// skipped while a run is in progress, and later runs reuse the free pages.
func (a *Archive) rewrite(ctx context.Context) (err error) {
	db, err := connect(a.path, "mode=rw", 1) // an open connection may have cached the old mode
	if err != nil {
		return explain(a.path, shrinking, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	const incremental = 2
	var mode int
	var inProgress bool
	if err := errors.Join(
		db.QueryRowContext(ctx, "pragma auto_vacuum").Scan(&mode),
		db.QueryRowContext(ctx, "select exists (select 1 from runs where state = 'running')").Scan(&inProgress),
	); err != nil || mode == incremental || inProgress {
		return explain(a.path, shrinking, err)
	}
	if _, err = db.ExecContext(ctx, "pragma auto_vacuum = incremental"); err == nil {
		_, err = db.ExecContext(ctx, "vacuum")
	}
	err = explain(a.path, shrinking, err)
	if errors.Is(err, ErrFull) {
		return archiveErrorf(ErrFull, "the data was deleted, but there is not enough disk space to shrink archive %s; "+
			"its disk and the temporary directory each need as much free space as the remaining data: "+
			"free some space and prune again, or let later runs reuse the space", a.path)
	}
	return err
}

// incomplete returns the error for a run with missing samples: they were pruned, or the
// archive is corrupt.
func (a *Archive) incomplete(ctx context.Context, doing string, run, had, found int64) error {
	var at time.Time
	if err := a.reader.QueryRowContext(ctx, "select pruned_at from runs where id = ?", run).Scan(moment{&at}); err != nil {
		return explain(a.path, doing, err)
	}
	if at.IsZero() {
		return a.disagree(doing, "run %d has %d samples, but its chunks contain %d", run, had, found)
	}
	return usererr.With(usererr.ListUnprunedRuns, &archiveError{
		text:  fmt.Sprintf("the samples of run %d were dropped on %s: select runs that still have samples", run, at.Local().Format(time.DateOnly)),
		kinds: []error{ErrPruned},
	})
}
