package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// watchArchive warns as soon as the archive's file is removed or replaced. It
// keeps watching until `stop` is called.
func (j *Job) watchArchive(ctx context.Context) (stop func(), err error) {
	ctx, stop = context.WithCancel(ctx)
	err = j.archive.WatchFile(ctx, func(moved error) {
		j.runner.warn(moved.Error() + "; the results will be saved to another file when the current run ends")
	})
	if err != nil {
		stop()
	}
	return stop, err
}

// rescue saves a copy of the archive if its file was removed or replaced. It returns the
// path that now holds the runs, and the experiment's error joined with one that says where the
// copy is.
func (j *Job) rescue(ctx context.Context, err error) (path string, _ error) {
	from, original := j.archive, j.runner.archivePath()
	moved := from.CheckFile()
	if moved == nil {
		return original, err
	}
	if errors.Is(err, moved) {
		err = nil // this error stopped the experiment, and is reported below
	}
	base, ext := filepath.Base(original), filepath.Ext(original)
	name := fmt.Sprintf("%s-rescued-%s-%d%s", strings.TrimSuffix(base, ext), time.Now().Format("20060102-150405"), os.Getpid(), ext)
	var failures []error
	for _, dir := range []string{filepath.Dir(original), ".", os.TempDir()} {
		path := filepath.Join(dir, name)
		if failed := from.Backup(ctx, path, false, func(int, int) {}); failed != nil {
			failures = append(failures, failed)
			continue
		}
		return path, errors.Join(fmt.Errorf("%w; all of its runs are saved in %s", moved, path), err)
	}
	return original, errors.Join(fmt.Errorf("%w, and its runs could not be saved: %w", moved, errors.Join(failures...)), err)
}
