package archive

import (
	"cmp"
	"context"
	"database/sql/driver"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/mattn/go-sqlite3"
)

// Even a read-only SQLite connection creates the -wal and -shm files, and nobody can write to the
// archive without writing to them. A guest is a reader that cannot create these side files, or whose
// side files would lock the archive's owner out. It uses the side files if they exist. Otherwise it
// reads the archive without locks, and checks that the file did not change meanwhile.

// isGuest reports whether this process must not create the side files of an archive.
func isGuest(path string) bool {
	if !writable(path) || !writable(filepath.Dir(path)) {
		return true
	}
	file, errFile := os.Stat(path)
	directory, errDirectory := os.Stat(filepath.Dir(path))
	if errFile != nil || errDirectory != nil {
		return true
	}
	// SQLite gives side files the archive's permissions and, if it runs as root, the archive's owner.
	if os.Geteuid() == 0 || os.Geteuid() == fileOwner(file) {
		return false
	}
	group := os.Getegid()
	if directory.Mode()&fs.ModeSetgid != 0 {
		group = fileGroup(directory)
	}
	return group != fileGroup(file) || directory.Mode()&fs.ModeSticky != 0
}

func fileOwner(info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Uid) }
func fileGroup(info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Gid) }

// resolveLinks returns the path after which SQLite names the side files.
func resolveLinks(path string) string {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return path
	}
	return resolved
}

func hasSideFiles(path string) bool { return beside(path, "-wal") && beside(path, "-shm") }

func hasLoggedCommits(path string) bool {
	log, err := os.Stat(path + "-wal")
	return err == nil && log.Size() > 0
}

// guestConnector opens the connections of a guest.
type guestConnector struct {
	connector
	path string
}

// Connect waits briefly if the side files are unusable, because a writer creates and removes them
// one after the other.
func (c guestConnector) Connect(ctx context.Context) (driver.Conn, error) {
	deadline := time.Now().Add(time.Second)
	for {
		if !hasSideFiles(c.path) && !hasLoggedCommits(c.path) {
			return c.openUnlocked()
		}
		conn, err := c.openShared()
		if err == nil || ctx.Err() != nil || time.Now().After(deadline) {
			return conn, err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// openShared opens a connection that uses the existing side files.
func (c guestConnector) openShared() (driver.Conn, error) {
	file, err := os.Stat(c.path)
	if err != nil {
		return nil, err
	}
	if writable(c.path) || fileOwner(file) == os.Geteuid() {
		return c.lite.Open(c.name)
	}
	if !hasSideFiles(c.path) {
		return nil, archiveErrorf(ErrReadOnly, "archive %s has a -wal file but no -shm file, which only its owner should create: "+
			"copy the archive and its -wal file, and read the copy", c.path)
	}
	conn, err := c.lite.Open(c.name + "&readonly_shm=1")
	if err != nil {
		// If the last writer has just removed its log, SQLite has created an empty one.
		log, statErr := os.Stat(c.path + "-wal")
		if statErr == nil && log.Size() == 0 && fileOwner(log) == os.Geteuid() {
			_ = os.Remove(c.path + "-wal") // if it stays, checkSideFiles tells the owner
		}
	}
	return conn, err
}

func (c guestConnector) openUnlocked() (driver.Conn, error) {
	file, err := os.Stat(c.path)
	if err != nil {
		return nil, err
	}
	conn, err := c.lite.Open(c.name + "&immutable=1")
	if err != nil {
		return nil, err
	}
	return &unlockedConn{SQLiteConn: conn.(*sqlite3.SQLiteConn), path: c.path, opened: file}, nil
}

// unlockedConn is a connection that writers do not know about.
type unlockedConn struct {
	*sqlite3.SQLiteConn
	path   string
	opened fs.FileInfo
}

// checkUnchanged returns an error if the connection may have read pages from before and after a write.
func (c *unlockedConn) checkUnchanged() error {
	now, err := os.Stat(c.path)
	if err == nil && os.SameFile(now, c.opened) && now.Size() == c.opened.Size() && now.ModTime().Equal(c.opened.ModTime()) {
		return nil
	}
	return archiveErrorf(ErrBusy, "another user changed archive %s while it was being read; try again", c.path)
}

// ResetSession makes the pool replace the connection once a writer has appeared.
func (c *unlockedConn) ResetSession(context.Context) error {
	if hasSideFiles(c.path) || c.checkUnchanged() != nil {
		return driver.ErrBadConn
	}
	return nil
}

func (c *unlockedConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := c.SQLiteConn.QueryContext(ctx, query, args)
	if err != nil {
		return nil, cmp.Or(c.checkUnchanged(), err)
	}
	return unlockedRows{rows.(*sqlite3.SQLiteRows), c}, nil
}

// unlockedRows end with an error if the file changed during the query.
type unlockedRows struct {
	*sqlite3.SQLiteRows
	conn *unlockedConn
}

func (r unlockedRows) Next(values []driver.Value) error {
	if err := r.SQLiteRows.Next(values); err != nil {
		return cmp.Or(r.conn.checkUnchanged(), err)
	}
	return nil
}

func (r unlockedRows) Close() error {
	err := r.SQLiteRows.Close()
	return cmp.Or(r.conn.checkUnchanged(), err)
}

// checkSideFiles returns an error if a side file keeps this process from writing to the archive.
// Other SQLite clients and earlier releases leave such files behind.
func checkSideFiles(path string) error {
	for _, name := range []string{path + "-wal", path + "-shm"} {
		if writable(name) {
			continue
		}
		info, err := os.Stat(name)
		if err != nil || writable(name) { // a writer may have created it just now
			continue
		}
		remedy := "close all programs that have the archive open, and then remove its -wal and -shm files, which hold no data"
		if hasLoggedCommits(path) {
			remedy = "have that user give you write access to the -wal and -shm files; do not remove them, because they hold the latest commits"
		}
		return archiveErrorf(ErrReadOnly, "archive %s cannot be written, because %s belongs to user %d and is read-only for you: %s",
			path, filepath.Base(name), fileOwner(info), remedy)
	}
	return nil
}
