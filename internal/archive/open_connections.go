package archive

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/mattn/go-sqlite3"
)

const (
	busyTimeout = 30 * time.Second
	readers     = 4
	// A scan reads each page once and the OS caches the file, so SQLite's default cache of
	// 2 MiB would be wasted.
	cacheKiB = 512
)

// connector opens connections that all have the same settings.
type connector struct {
	lite *sqlite3.SQLiteDriver
	name string
}

func (c connector) Connect(context.Context) (driver.Conn, error) { return c.lite.Open(c.name) }
func (c connector) Driver() driver.Driver                        { return c.lite }

// connect opens a connection pool. The settings go into the data source name so that they
// apply to every connection.
func connect(path, settings string, connections int) (*sql.DB, error) {
	return connectWith(&sqlite3.SQLiteDriver{ConnectHook: distrust}, path, settings, connections)
}

// connectReaders opens a pool of read-only connections.
func connectReaders(path string) (*sql.DB, error) {
	return connectWith(readerDriver(), path, "mode=ro", readers)
}

// connectAsAllowed opens read-only connections, as a guest if necessary.
func connectAsAllowed(path string) (*sql.DB, error) {
	if isGuest(resolveLinks(path)) {
		return connectGuests(path)
	}
	return connectReaders(path)
}

// connectGuests is like connectReaders, but creates no side files.
func connectGuests(path string) (*sql.DB, error) {
	absolute, err := filepath.Abs(resolveLinks(path))
	if err != nil {
		return nil, err
	}
	return newPool(guestConnector{connector{readerDriver(), sourceName(absolute, "mode=ro")}, absolute}, readers), nil
}

// readerDriver returns a driver whose connections make an older schema look like the current schema.
func readerDriver() *sqlite3.SQLiteDriver {
	return &sqlite3.SQLiteDriver{ConnectHook: func(c *sqlite3.SQLiteConn) error {
		for _, step := range []func(*sqlite3.SQLiteConn) error{distrust, showCurrent, showResultsView, addFunctions, confine} {
			if err := step(c); err != nil {
				return err
			}
		}
		return nil
	}}
}

// connectWith opens a pool of connections. The archive's SQLite settings have these reasons:
//
//   - journal_mode is wal, so that readers and the writer do not block each other.
//   - auto_vacuum is incremental in archives that were created with schema 7 or later, or
//     pruned. That frees pages without a long write lock.
//   - foreign_keys is on, except during migrations, where rebuilding a table must not cascade.
//   - busy_timeout lets two processes share an archive. The writer retries in steps of one
//     second, so that a long wait can be reported.
//   - synchronous is normal, and full when a run or experiment starts or ends, so that a
//     finished run survives a power loss.
//   - The writer has one connection and uses `begin immediate`. Waiting is then fair and
//     cancellable, and no write slips into another's transaction.
//   - Readers use mode=ro, query_only and an authorizer, so user queries cannot change anything.
//   - trusted_schema is off, so views and triggers in someone else's archive cannot call
//     unsafe functions.
func connectWith(lite *sqlite3.SQLiteDriver, path, settings string, connections int) (*sql.DB, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	return newPool(connector{lite, sourceName(absolute, settings)}, connections), nil
}

func sourceName(absolute, settings string) string {
	// _mutex=no is safe, because database/sql already serializes each connection.
	return fmt.Sprintf("file:%s?%s&_busy_timeout=%d&_synchronous=normal&_stmt_cache_size=32&_cache_size=-%d&_mutex=no",
		(&url.URL{Path: absolute}).EscapedPath(), settings, busyTimeout.Milliseconds(), cacheKiB)
}

func newPool(c driver.Connector, connections int) *sql.DB {
	db := sql.OpenDB(c)
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db
}

// tidy removes the empty -wal and -shm files that read-only connections leave behind. Only
// a writable connection can remove them. The log is empty, so the archive does not change.
// Errors are ignored because the files are harmless.
func tidy(path string) {
	wal, err := os.Stat(path + "-wal")
	if err != nil || wal.Size() > 0 || hasHotJournal(resolveLinks(path)) || !writable(path) || !writable(filepath.Dir(path)) {
		return
	}
	db, err := connect(path, "mode=rw", 1)
	if err != nil {
		return
	}
	defer db.Close()
	var n int
	_ = db.QueryRow("select count(*) from sqlite_schema").Scan(&n) // the last connection to close removes the files
}

// distrust stops a connection from running unsafe functions in the file's views and
// triggers, because the file may come from an untrusted source.
func distrust(c *sqlite3.SQLiteConn) error {
	_, err := c.Exec("pragma trusted_schema = off", nil)
	return err
}
