package archive

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/archive/sqlitefile"
	"github.com/benchctl/benchctl/internal/deploy/tempdir"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrExists is returned if the destination of a backup already exists.
var ErrExists = errors.New("file exists")

// backupPages is the number of pages copied between checks for cancellation.
var backupPages = 1024 // tests lower it

// Backup writes a consistent snapshot of the archive to path. The file appears under that
// name only once it is complete and synced. Backup copies raw pages without checking them,
// so it never blocks runs in progress and uses little CPU. An existing file is overwritten
// only if `replace` is set. The progress callback receives the number of pages copied and
// the total.
func (a *Archive) Backup(ctx context.Context, path string, replace bool, progress func(done, total int)) error {
	return a.writeBackup(path, replace, func(copied string) error { return a.copyTo(ctx, copied, progress) })
}

// writeBackup lets `write` create a temporary file, and renames it to path.
func (a *Archive) writeBackup(path string, replace bool, write func(copied string) error) (err error) {
	if replace {
		tidy(path) // a killed reader may have left side files
	}
	if err := a.vacant(path, replace); err != nil {
		return err
	}
	tempdir.Sweep(filepath.Dir(path)) // remove the leftovers of killed backups
	directory, err := tempdir.Make(filepath.Dir(path), "backup")
	if err != nil {
		return fmt.Errorf("back up archive %s: %w", a.path, err)
	}
	defer func() { err = errors.Join(err, directory.Remove()) }()
	copied := filepath.Join(directory.Path, filepath.Base(path))
	if err := write(copied); err != nil {
		return a.explainBackup(path, err)
	}
	if err := errors.Join(a.confined(copied), synced(copied), a.vacant(path, replace)); err != nil { // path may have been created during the copy
		return err
	}
	if err := os.Rename(copied, path); err != nil {
		return fmt.Errorf("back up archive %s: %w", a.path, err)
	}
	return synced(filepath.Dir(path))
}

// confined gives the copy the archive's permissions.
func (a *Archive) confined(copied string) error {
	if a.CheckFile() != nil {
		return os.Chmod(copied, a.watched.file.Mode().Perm())
	}
	info, err := os.Stat(a.path)
	if err != nil {
		return err
	}
	return os.Chmod(copied, info.Mode().Perm())
}

// vacant returns an error if a backup cannot be written to path.
func (a *Archive) vacant(path string, replace bool) error {
	if directory, err := os.Stat(filepath.Dir(path)); err != nil || !directory.IsDir() {
		return fmt.Errorf("directory %s does not exist: create it, or choose another path", filepath.Dir(path))
	}
	if same(path, a.path) {
		return &archiveError{text: fmt.Sprintf("%s is the archive itself: name another file", path), kinds: []error{ErrExists}}
	}
	if err := sqlitefile.CheckName(path); err != nil {
		return &archiveError{text: fmt.Sprintf("back up to %s: %v", path, err), kinds: []error{ErrExists}}
	}
	for _, suffix := range []string{"-wal", "-journal"} {
		if beside(path, suffix) {
			return &archiveError{
				text: fmt.Sprintf("%s%s exists, and SQLite would treat it as part of the backup: "+
					"close any program that uses %s, or name another file", path, suffix, path),
				kinds: []error{ErrExists},
			}
		}
	}
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.IsDir():
		return &archiveError{text: fmt.Sprintf("%s is a directory: name a file in it", path), kinds: []error{ErrExists}}
	case !replace:
		return usererr.With(usererr.ReplaceFile, &archiveError{text: path + " already exists", kinds: []error{ErrExists}})
	}
	return nil
}

func same(path, other string) bool {
	a, errA := os.Stat(path)
	b, errB := os.Stat(other)
	return errA == nil && errB == nil && os.SameFile(a, b)
}

func synced(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func (a *Archive) explainBackup(path string, err error) error {
	err = explain(a.path, "back up", err)
	if errors.Is(err, ErrFull) {
		return archiveErrorf(ErrFull, "back up archive %s: the disk for %s is full; free some space or choose another path", a.path, path)
	}
	return err
}

// copyTo copies all pages to a new file. The file is unusable if copyTo fails. SQLite's
// backup API needs far less CPU than `vacuum into`, so it disturbs a run less.
func (a *Archive) copyTo(ctx context.Context, path string, progress func(done, total int)) (err error) {
	into, err := connect(path, "mode=rwc&_journal_mode=off&_synchronous=off", 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, into.Close()) }()
	target, err := into.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	source, err := a.reader.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	return source.Raw(func(from any) error {
		return target.Raw(func(to any) error {
			if unlocked, ok := from.(*unlockedConn); ok {
				err := copyPages(ctx, unlocked.SQLiteConn, to.(*sqlite3.SQLiteConn), progress)
				return cmp.Or(unlocked.checkUnchanged(), err)
			}
			return copyPages(ctx, from.(*sqlite3.SQLiteConn), to.(*sqlite3.SQLiteConn), progress)
		})
	})
}

func copyPages(ctx context.Context, from, to *sqlite3.SQLiteConn, progress func(done, total int)) (err error) {
	// An unfinished query holds a read snapshot on the connection. Without the snapshot,
	// SQLite would restart the backup after every write.
	rows, err := from.Query("select name from main.sqlite_schema", nil)
	if err != nil {
		return err
	}
	defer rows.Close()
	if err := rows.Next(make([]driver.Value, 1)); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	backup, err := to.Backup("main", from, "main")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, backup.Finish()) }()
	for done := false; !done; {
		if err := ctx.Err(); err != nil {
			return err
		}
		if done, err = backup.Step(backupPages); err != nil {
			return err
		}
		progress(backup.PageCount()-backup.Remaining(), backup.PageCount())
	}
	return nil
}
