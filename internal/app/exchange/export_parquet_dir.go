package exchange

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/deploy/tempdir"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// partitions are the columns that are stored in the directory names, as in
// store=etcd/uid=…, instead of in the file.
var partitions = []string{"store", "uid"}

// Laid is the result of Lay.
type Laid struct {
	Written int   // files written
	Kept    int   // files that already existed
	Running int   // runs skipped because they have not ended
	Nothing int   // runs without the requested data
	Pruned  int   // runs skipped because the export needs their samples
	Unnamed int   // runs skipped because their old schema has no UID
	Rows    int64 // rows written
}

// Lay exports each run to its own Parquet file under the given directory:
//
//	samples/store=etcd/uid=0198…/samples.parquet
//
// Finished runs never change, so existing files are kept. A file appears under its name
// only once it is complete and synced.
func Lay(ctx context.Context, from *archive.Archive, ids []int64, of Of, dir string, progress Progress) (laid Laid, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return laid, fmt.Errorf("create directory %s: %w", dir, cause(err))
	}
	tempdir.Sweep(dir) // remove the leftovers of killed exports
	staging, err := tempdir.Make(dir, "export")
	if err != nil {
		return laid, fmt.Errorf("write into %s: %w", dir, cause(err))
	}
	defer func() { err = errors.Join(err, staging.Remove()) }()
	ids, err = omitReplaced(ctx, from, ids)
	if err != nil {
		return laid, err
	}
	runs, err := newSource(ctx, from, ids)
	if err != nil {
		return laid, err
	}
	m := newMeter(progress, len(ids), 1)
	err = eachRun(ctx, runs, ids, m, func(r *run) error {
		file := fileOf(r.Run, of, dir)
		_, statErr := os.Lstat(file)
		switch {
		case r.UID == "":
			laid.Unnamed++
			return nil
		case r.EndedAt.IsZero():
			laid.Running++
			return nil
		case statErr == nil:
			laid.Kept++
			return nil
		case Parquet.readsSamples(of) && !r.PrunedAt.IsZero():
			laid.Pruned++
			return nil
		}
		staged := filepath.Join(staging.Path, string(of)+".parquet")
		rows, err := writeRun(ctx, runs, r.ID, of, staged, m)
		switch {
		case err != nil:
			return fmt.Errorf("write %s: %w; earlier files are intact, so repeat the export to resume", file, cause(err))
		case rows == 0:
			laid.Nothing++
			return nil
		}
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		laid.Written++
		laid.Rows = m.rows
		return os.Rename(staged, file)
	})
	return laid, err
}

// cause strips the path from an error, since that path names a temporary file.
func cause(err error) error {
	if of, ok := errors.AsType[*fs.PathError](err); ok {
		return of.Err
	}
	return err
}

// fileOf returns the path of a run's file.
func fileOf(r *record.Run, of Of, dir string) string {
	return filepath.Join(dir, string(of), escape.Partition("store", r.Store), escape.Partition("uid", r.UID), string(of)+".parquet")
}

// writeRun writes and syncs the file of one run.
func writeRun(ctx context.Context, from source, id int64, of Of, path string, m *meter) (rows int64, err error) {
	f, err := os.Create(path)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	part := newPartWriter(f, columnsOf(of))
	before := *m
	if err := writeRows(ctx, from, []int64{id}, of, true, part, m); err != nil {
		return 0, err
	}
	m.done = before.done // the caller counts this run
	return m.rows - before.rows, errors.Join(part.close(), f.Sync())
}

// partWriter omits the partition columns.
type partWriter struct {
	writer
	kept []int
	some []value
}

func newPartWriter(to io.Writer, columns []described) *partWriter {
	w := &partWriter{}
	var rest []described
	for i, d := range columns {
		if !slices.Contains(partitions, d.name) {
			w.kept = append(w.kept, i)
			rest = append(rest, d)
		}
	}
	w.writer = newParquetWriter(to, rest)
	return w
}

func (w *partWriter) row(values []value) error {
	w.some = w.some[:0]
	for _, i := range w.kept {
		w.some = append(w.some, values[i])
	}
	return w.writer.row(w.some)
}
