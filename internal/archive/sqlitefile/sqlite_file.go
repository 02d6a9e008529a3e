// Package sqlitefile recognizes SQLite databases and their side files, so that no output replaces one.
package sqlitefile

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ErrSQLite is the error for a path that belongs to an SQLite database.
var ErrSQLite = errors.New("benchctl never replaces an SQLite file: name another file")

const databaseMagic = "SQLite format 3\x00"

// sideSuffixes end the names of the files that SQLite keeps in a database's directory.
var sideSuffixes = []string{"-wal", "-shm", "-journal"}

// sideMagics identify those files under any other name, such as that of a hard link.
var sideMagics = []string{
	"\x37\x7f\x06\x82",                 // a write-ahead log with little-endian checksums
	"\x37\x7f\x06\x83",                 // one with big-endian checksums
	"\x18\xe2\x2d\x00",                 // its index, on a little-endian machine
	"\xd9\xd5\x05\xf9\x20\xa1\x63\xd7", // a rollback journal
}

// databaseExtensions mark a name as that of a database, even before the database is created.
var databaseExtensions = []string{".db", ".sqlite", ".sqlite3"}

// CheckName returns an error if path, or a directory that it would create, has the name of a database's side
// file. SQLite would take a new file of that name for its own and delete it, and fails if it is a directory.
func CheckName(path string) error {
	path = strings.TrimRight(path, "/")
	for _, suffix := range sideSuffixes {
		database, isSide := strings.CutSuffix(path, suffix)
		if !isSide {
			continue
		}
		isDatabase := slices.Contains(databaseExtensions, filepath.Ext(database))
		if !isDatabase {
			header, err := readHeader(database)
			if err != nil {
				return err
			}
			isDatabase = header == databaseMagic
		}
		if isDatabase {
			return fmt.Errorf("that name belongs to the database %s, and %w", database, ErrSQLite)
		}
	}
	parent, _ := filepath.Split(path)
	_, err := os.Stat(parent)
	if parent != "" && errors.Is(err, os.ErrNotExist) {
		return CheckName(parent)
	}
	return nil
}

// CheckNotSQLite returns an error if path is an SQLite database or one of its side files, or cannot be read to
// rule that out. A side file need not exist.
func CheckNotSQLite(path string) error {
	err := CheckName(path)
	if err != nil {
		return err
	}
	header, err := readHeader(path)
	switch {
	case err != nil:
		return err
	case header == databaseMagic:
		return fmt.Errorf("it is a database, and %w", ErrSQLite)
	case slices.ContainsFunc(sideMagics, func(magic string) bool { return strings.HasPrefix(header, magic) }):
		return fmt.Errorf("it belongs to a database, and %w", ErrSQLite)
	}
	return nil
}

// readHeader returns the first bytes of a regular file. It opens nothing else, because reading a pipe would block.
func readHeader(path string) (string, error) {
	info, statErr := os.Stat(path)
	hasContent := statErr == nil && info.Mode().IsRegular() && info.Size() > 0
	if !hasContent {
		return "", nil
	}
	file, err := os.Open(path)
	if err != nil {
		return "", unreadable(err)
	}
	defer file.Close()
	header, err := io.ReadAll(io.LimitReader(file, int64(len(databaseMagic))))
	if err != nil {
		return "", unreadable(err)
	}
	return string(header), nil
}

func unreadable(cause error) error {
	return fmt.Errorf("%w, so it may be a database, and %w", cause, ErrSQLite)
}
