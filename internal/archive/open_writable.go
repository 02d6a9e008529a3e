package archive

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/archive/sqlitefile"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// checkWritable returns an error if the archive at path cannot be written.
func checkWritable(path string) error {
	directory := filepath.Dir(path)
	info, err := os.Stat(directory)
	switch {
	case err != nil:
		return usererr.With(usererr.CreateArchiveDir, archiveErrorf(ErrMissing, "the archive's directory %s does not exist", directory))
	case !info.IsDir():
		return usererr.With(usererr.OtherArchive, archiveErrorf(ErrMissing, "%s is not a directory, so it cannot contain an archive", directory))
	case !writable(directory):
		return usererr.With(usererr.WritableArchive,
			archiveErrorf(ErrReadOnly, "directory %s is read-only, but benchctl must create files next to archive %s", directory, filepath.Base(path)))
	}
	switch err := checkFile(path); {
	case errors.Is(err, os.ErrNotExist):
		if err := sqlitefile.CheckName(path); err != nil {
			return archiveErrorf(ErrNotArchive, "create archive %s: %v", path, err)
		}
		return nil
	case err != nil:
		return err
	case !writable(path):
		return usererr.With(usererr.WritableArchive, archiveErrorf(ErrReadOnly, "archive %s is read-only", path))
	}
	return checkSideFiles(resolveLinks(path))
}

// checkFile returns an error if path is inaccessible or is a directory.
func checkFile(path string) error {
	info, err := os.Stat(path)
	if err == nil && info.IsDir() {
		return usererr.With(usererr.OtherArchive, archiveErrorf(ErrNotArchive, "%s is not a benchctl archive: it is a directory", path))
	}
	return err
}

func writable(path string) bool { return unix.Access(path, unix.W_OK) == nil }

// CheckWritable returns an error if runs cannot be written to path. It does not create an
// archive.
func CheckWritable(ctx context.Context, path string) error {
	if err := checkWritable(path); err != nil {
		return err
	}
	if info, err := os.Stat(path); errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil
	}
	a, err := OpenReadOnly(ctx, path)
	if err != nil {
		return err
	}
	if err := a.Close(); err != nil {
		return err
	}
	writer, err := connect(path, "mode=rw&_txlock=immediate", 1)
	if err != nil {
		return explain(path, "open", err)
	}
	defer writer.Close()
	locked, err := writer.BeginTx(ctx, nil)
	if err == nil {
		err = locked.Rollback()
	}
	return explain(path, "open", err)
}
