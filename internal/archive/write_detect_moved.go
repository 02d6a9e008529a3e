package archive

import (
	"context"
	"database/sql"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/mattn/go-sqlite3"
)

// watchedFile identifies an open archive's files. SQLite does not notice when the files
// are removed or replaced. It keeps writing to the old files, and that data is lost when
// the files are closed.
type watchedFile struct {
	path string // with symbolic links resolved, because SQLite names the side files after this path
	file fs.FileInfo
	side map[string]fs.FileInfo // the write-ahead log and its index, by path

	mu    sync.Mutex
	moved error
}

// WatchFile calls `notify` once if the archive's file is removed, renamed or replaced
// before ctx ends. After such a change, runs in progress can be finished and Backup still
// copies everything, but no new run can begin. Call WatchFile on an archive returned by
// Open, before any concurrent use.
func (a *Archive) WatchFile(ctx context.Context, notify func(error)) error {
	// A connection cannot be opened once the file is gone, so open all connections now.
	if err := errors.Join(openAll(ctx, a.writer), openAll(ctx, a.reader)); err != nil {
		return explain(a.path, "open", err)
	}
	path, err := filepath.EvalSymlinks(a.path)
	w := &watchedFile{path: path, side: map[string]fs.FileInfo{}}
	if err == nil {
		w.file, err = os.Stat(path)
	}
	if err != nil {
		return explain(a.path, "open", err)
	}
	for _, name := range []string{path + "-wal", path + "-shm"} {
		if info, err := os.Stat(name); err == nil {
			w.side[name] = info
		}
	}
	a.watched = w
	for _, pool := range []*sql.DB{a.writer, a.reader} {
		lite := pool.Driver().(*sqlite3.SQLiteDriver)
		hook := lite.ConnectHook
		lite.ConnectHook = func(c *sqlite3.SQLiteConn) error {
			if err := a.CheckFile(); err != nil {
				return err // the path no longer refers to this archive's file
			}
			return hook(c)
		}
	}
	go func() {
		for tick := time.Tick(CommitInterval); ; {
			select {
			case <-ctx.Done():
				return
			case <-tick:
				if err := a.CheckFile(); err != nil {
					notify(err)
					return
				}
			}
		}
	}()
	return nil
}

// openAll opens all connections of a pool, with their side files.
func openAll(ctx context.Context, pool *sql.DB) error {
	for range pool.Stats().MaxOpenConnections {
		conn, err := pool.Conn(ctx)
		if err != nil {
			return err
		}
		defer conn.Close() // hold each connection until all are open, or the pool would reuse it
		var version int64
		if err := conn.QueryRowContext(ctx, "pragma schema_version").Scan(&version); err != nil {
			return err
		}
	}
	return nil
}

// CheckFile returns an error if the archive's file has been removed, renamed or replaced
// since the call to WatchFile. Later calls return the same error.
func (a *Archive) CheckFile() error {
	w := a.watched
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.moved != nil {
		return w.moved
	}
	switch now, err := os.Stat(w.path); {
	case errors.Is(err, fs.ErrNotExist):
		w.moved = archiveErrorf(ErrMissing, "archive %s was removed or renamed during the experiment", a.path)
	case err == nil && !os.SameFile(now, w.file):
		w.moved = archiveErrorf(ErrMissing, "archive %s was replaced by another file during the experiment", a.path)
	default:
		return nil
	}
	// SQLite would apply the old side files to the next archive with this name and corrupt
	// that archive. The open connections keep working after the files are unlinked.
	for name, ours := range w.side {
		if now, err := os.Stat(name); err == nil && os.SameFile(now, ours) {
			_ = os.Remove(name) // another process that uses the archive may have removed the file already
		}
	}
	return w.moved
}
