package archive

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"

	"github.com/benchctl/benchctl/internal/deploy/tempdir"
	"github.com/benchctl/benchctl/internal/model/record"
)

// logReading is an archive with or without its log.
type logReading struct {
	*Archive                       // nil if the reading is too corrupt to open
	unusable error                 // the reason for that
	runs     map[string]record.Run // the readable runs by UID, with only their ids and states
	problems []Problem             // set by verify
	copied   *tempdir.Folder       // nil if the files are read in place
}

func readAlone(ctx context.Context, path string) (*logReading, error) {
	return openReading(ctx, path, func(path string) (*sql.DB, error) {
		return connectWith(readerDriver(), path, "mode=ro&immutable=1", readers)
	})
}

// readReplayed opens an archive with its log replayed. A read-only connection replays a write-ahead log only in its
// index, but a journal can only be rolled back by writing, so that is done on a copy.
func readReplayed(ctx context.Context, path string) (*logReading, error) {
	file := resolveLinks(path)
	if !hasHotJournal(file) {
		return openReading(ctx, path, connectAsAllowed)
	}
	directory, err := tempdir.Make(os.TempDir(), "journal")
	if err != nil {
		return nil, uncheckedJournal(path, err)
	}
	copied := filepath.Join(directory.Path, "copy.db")
	err = copyWithLogs(file, copied)
	if err == nil {
		err = rollBack(ctx, copied)
	}
	if err != nil {
		return nil, errors.Join(uncheckedJournal(path, err), directory.Remove())
	}
	r, err := openReading(ctx, copied, connectReaders)
	if err != nil {
		return nil, errors.Join(err, directory.Remove())
	}
	r.copied = directory
	return r, nil
}

func uncheckedJournal(path string, err error) error {
	return archiveErrorf(ErrArchive, "check the journal of archive %s on a copy in the temporary directory: %v", path, err)
}

// rollBack applies a copy's journal. A corrupt result is no error.
func rollBack(ctx context.Context, copied string) error {
	err := os.Chmod(copied, 0o600)
	if err == nil {
		err = os.Chmod(copied+"-journal", 0o600)
	}
	if err != nil {
		return err
	}
	db, err := connect(copied, "mode=rw", 1)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, "pragma schema_version")
	err = explain(copied, "roll back", err)
	if isUnusable(err) {
		return nil
	}
	return err
}

func isUnusable(err error) bool {
	return errors.Is(err, ErrDamaged) || errors.Is(err, ErrNotArchive) || errors.Is(err, ErrMissing)
}

func openReading(ctx context.Context, path string, connectPool func(string) (*sql.DB, error)) (*logReading, error) {
	a, err := openReader(ctx, path, connectPool)
	if isUnusable(err) {
		return &logReading{unusable: err}, nil
	}
	if err != nil {
		return nil, err
	}
	r := &logReading{Archive: a, runs: map[string]record.Run{}}
	err = runTable.only("id", "uid", "state").each(ctx, a.reader, "", nil, func(run *archivedRun) error {
		r.runs[run.UID] = run.Run
		return nil
	})
	err = a.unlessCorrupt(err) // verify reports it
	if err != nil {
		return nil, errors.Join(err, a.Close())
	}
	return r, nil
}

// close ignores errors, because nothing was written.
func (r *logReading) close() {
	if r.Archive != nil {
		_ = r.Close()
	}
	if r.copied != nil {
		_ = r.copied.Remove()
	}
}

// verify finds the reading's problems. The transactions that a corrupt log has lost are not among them.
func (r *logReading) verify(ctx context.Context, progress func(done, total int64)) error {
	if r.Archive == nil {
		return nil
	}
	found, err := r.newVerifier(progress).contents(ctx)
	r.problems = found.Problems
	return err
}
