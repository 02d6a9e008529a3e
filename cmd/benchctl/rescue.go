package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/report"
)

// watchArchive prints a warning as soon as the archive's file is removed or replaced. It
// keeps watching until `stop` is called.
func (e *execution) watchArchive(ctx context.Context, into *archive.Archive) (stop func(), err error) {
	ctx, stop = context.WithCancel(ctx)
	err = into.WatchFile(ctx, func(moved error) {
		report.Notes(e.console, "!", []string{moved.Error() + "; the results will be saved to another file when the current run ends"})
	})
	if err != nil {
		stop()
	}
	return stop, err
}

// rescue saves a copy of the archive if its file was removed or replaced. It returns err,
// the experiment's error, joined with an error that says where the copy is. Command lines
// that are printed afterwards refer to the copy.
func (e *execution) rescue(ctx context.Context, from *archive.Archive, err error) error {
	moved := from.CheckFile()
	if moved == nil {
		return err
	}
	if errors.Is(err, moved) {
		err = nil // this error stopped the experiment, and is reported below
	}
	base, ext := filepath.Base(e.archivePath), filepath.Ext(e.archivePath)
	name := fmt.Sprintf("%s-rescued-%s-%d%s", strings.TrimSuffix(base, ext), time.Now().Format("20060102-150405"), os.Getpid(), ext)
	var failures []error
	for _, dir := range []string{filepath.Dir(e.archivePath), ".", os.TempDir()} {
		path := filepath.Join(dir, name)
		if failed := from.Backup(ctx, path, false, func(int, int) {}); failed != nil {
			failures = append(failures, failed)
			continue
		}
		saved := *e.app // the web UI still reads the original
		saved.archivePath = path
		e.app = &saved
		return errors.Join(fmt.Errorf("%w; all of its runs are saved in %s", moved, path), err)
	}
	return errors.Join(fmt.Errorf("%w, and its runs could not be saved: %w", moved, errors.Join(failures...)), err)
}
