package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"syscall"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrArchive matches every error about the archive file itself: it is missing, not an
// archive, corrupt, too new or not writable. Invalid queries and rejected runs do not
// match it.
var ErrArchive = errors.New("archive error")

// The kinds of archive error. An error that matches one of them also matches ErrArchive.
var (
	ErrMissing    = errors.New("no such archive")
	ErrNotArchive = errors.New("not an archive")
	ErrDamaged    = errors.New("archive corrupt")
	ErrTooNew     = errors.New("archive too new")
	ErrReadOnly   = errors.New("archive read-only")
	ErrFull       = errors.New("disk full")
	ErrBusy       = errors.New("archive busy")
)

// ErrWorkloadChanged is returned for a workload if the archive has different content under
// the same name and version.
var ErrWorkloadChanged = errors.New("workload changed")

// ErrNoRun is returned for a run that is not in the archive.
var ErrNoRun = errors.New("no such run")

// ErrNoExperiment is returned for an experiment that is not in the archive.
var ErrNoExperiment = errors.New("no such experiment")

// ErrUnderWay is returned for an experiment that another process is running.
var ErrUnderWay = errors.New("experiment in progress")

// ErrQuery is returned for a query that SQLite rejects.
var ErrQuery = errors.New("bad query")

// archiveError is an error with a message for the user and sentinel errors for errors.Is.
type archiveError struct {
	text  string
	kinds []error
	doing string // the operation that found corruption, if any
	cause error  // the corruption that the operation found
}

func (e *archiveError) Error() string   { return e.text }
func (e *archiveError) Unwrap() []error { return e.kinds }

func archiveErrorf(kind error, format string, args ...any) error {
	return &archiveError{text: fmt.Sprintf(format, args...), kinds: []error{ErrArchive, kind}}
}

// explain translates an SQLite error into a message about the archive at path. `doing`
// names the failed operation, such as "begin run".
func explain(path, doing string, err error) error {
	var known *archiveError
	if err == nil || errors.As(err, &known) {
		return err
	}
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%s: %w", doing, err)
	}
	if row, ok := errors.AsType[*unreadable](err); ok {
		return damaged(path, doing, row)
	}
	var lite sqlite3.Error
	if !errors.As(err, &lite) {
		return fmt.Errorf("%s in archive %s: %w", doing, path, err)
	}
	if lite.Code == sqlite3.ErrFull || lite.SystemErrno == syscall.ENOSPC {
		return archiveErrorf(ErrFull, "%s: the disk that holds archive %s is full; committed data is kept: free some space and run again", doing, path)
	}
	if cause := prereq.Cause(lite.SystemErrno); cause != nil {
		return archiveErrorf(lite.Code, "%s: archive %s cannot be used: %v", doing, path, cause)
	}
	switch lite.Code {
	case sqlite3.ErrNotADB:
		return usererr.With(usererr.OtherArchive, archiveErrorf(ErrNotArchive, "%s is not a benchctl archive: it is not an SQLite database", path))
	case sqlite3.ErrCorrupt, sqlite3.ErrError, sqlite3.ErrFormat, sqlite3.ErrTooBig, sqlite3.ErrMismatch:
		// This package's own queries fail only if a table or a JSON document is corrupt.
		return damaged(path, doing, lite)
	case sqlite3.ErrBusy, sqlite3.ErrLocked:
		return archiveErrorf(ErrBusy, "%s: another program has locked archive %s for %v; close it and run again", doing, path, busyTimeout)
	case sqlite3.ErrReadonly, sqlite3.ErrCantOpen, sqlite3.ErrPerm, sqlite3.ErrAuth:
		if err := checkWritable(path); err != nil {
			return err
		}
		return archiveErrorf(lite.Code, "%s: archive %s cannot be used: %v; check its permissions", doing, path, lite)
	case sqlite3.ErrIoErr:
		return archiveErrorf(lite.Code, "%s: archive %s cannot be used: %v; check its disk", doing, path, lite)
	}
	return fmt.Errorf("%s in archive %s: %w", doing, path, err)
}

func damaged(path, doing string, what error) error {
	return &archiveError{
		text:  fmt.Sprintf("%s: archive %s is corrupt (%v); run `%s` for details", doing, path, what, nextcommand.Verify(path)),
		kinds: []error{ErrArchive, ErrDamaged},
		doing: doing,
		cause: what,
	}
}

// unopened is like [explain], but for an archive that cannot even be opened for reading.
// Such an archive cannot be verified or repaired.
func unopened(path string, err error) error {
	err = explain(path, "open", err)
	if !errors.Is(err, ErrDamaged) {
		return err
	}
	var known *archiveError
	if errors.As(err, &known) && known.cause != nil {
		err = known.cause
	}
	return archiveErrorf(ErrDamaged, "archive %s is too corrupt to open or repair (%v); restore a backup", path, err)
}

// reason describes the corruption in err, without the advice on how to fix it.
func reason(err error) string {
	var known *archiveError
	if errors.As(err, &known) && known.cause != nil {
		return fmt.Sprintf("%s: %v", known.doing, known.cause)
	}
	return err.Error()
}

// inColumn matches the prefix of database/sql's scan errors.
var inColumn = regexp.MustCompile(`^sql: Scan error on column index \d+, name "([^"]*)": `)

// unreadable is the error for a row with invalid values.
type unreadable struct{ err error }

func (u *unreadable) Error() string {
	return inColumn.ReplaceAllString(u.err.Error(), "column $1: ")
}
func (u *unreadable) Unwrap() error { return u.err }

func unreadablef(format string, args ...any) error { return &unreadable{fmt.Errorf(format, args...)} }

// readRow scans a row and treats a scan error as corruption.
func readRow(rows *sql.Rows, fields ...any) error {
	if err := rows.Scan(fields...); err != nil {
		return &unreadable{err}
	}
	return nil
}
