// Package outputfile decides which output files benchctl may replace, move or remove.
//
// A file is benchctl's own if benchctl chose its name and wrote it. A manifest in each directory records
// the checksums of such files. One that the manifest does not vouch for is recognized by its content,
// and copied before it is replaced, because somebody may have edited it. Everything else, including
// every symbolic link, directory and SQLite file, belongs to the user and is never touched.
package outputfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive/sqlitefile"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
)

// state says whose a file is.
type state int

const (
	foreign    state = iota // the user's, unreadable or absent
	unchanged               // as benchctl wrote it
	recognized              // written by benchctl, and possibly edited
)

func stateOf(path string) state {
	if sqlitefile.CheckNotSQLite(path) != nil { // a database may hold the text by which a report is recognized
		return foreign
	}
	sum, ok := checksumOfFile(path)
	if !ok {
		return foreign
	}
	m, _ := readManifest(filepath.Dir(path)) // an unreadable manifest lists nothing
	sums, listed := m[filepath.Base(path)]
	// A job may empty a report, so that it cannot post a stale one. Replacing that loses nothing.
	empty := sha256.Sum256(nil)
	emptied := listed && sum == hex.EncodeToString(empty[:])
	switch {
	case slices.Contains(sums, sum), emptied, reviewfile.IsDraft(readReview(path)):
		return unchanged
	case !recognizes(path):
		return foreign
	case filepath.Ext(path) == manPage: // never listed, and a copy would be installed with the pages
		return unchanged
	}
	return recognized
}

// Owns reports whether the file at path is benchctl's own. A file that cannot be read is not.
func Owns(path string) bool { return stateOf(path) != foreign }

// IsUnchanged reports whether the file at path is as benchctl wrote it.
func IsUnchanged(path string) bool { return stateOf(path) == unchanged }

// Claim is a file that benchctl may write.
type Claim struct {
	// Path is the wanted path, unless a user's file is there: stores.png then becomes stores.benchctl.png.
	Path string
	// Backup is the copy of the present file, if that may have been edited.
	Backup string
}

// Prepare returns where to write content with the given checksum, and makes sure that this loses nothing.
func Prepare(path, sum string) (Claim, error) {
	for n := 0; ; n++ {
		claim := Claim{Path: alternative(path, n)}
		present, _ := checksumOfFile(claim.Path)
		if present == sum || !exists(claim.Path) {
			return claim, removeAlternatives(path, n+1)
		}
		var err error
		switch stateOf(claim.Path) {
		case foreign:
			continue
		case recognized:
			claim.Backup, err = backUp(claim.Path)
		case unchanged:
		}
		if err != nil {
			return claim, err
		}
		return claim, removeAlternatives(path, n+1)
	}
}

// removeAlternatives removes the files that were written instead of path, so that no outdated one
// passes for the new one. It starts with the alternative `first`.
func removeAlternatives(path string, first int) error {
	for n := first; exists(alternative(path, n)); n++ {
		err := remove(alternative(path, n))
		if err != nil {
			return err
		}
	}
	return nil
}

func remove(path string) error {
	switch stateOf(path) {
	case foreign:
		return nil
	case recognized:
		_, err := backUp(path)
		if err != nil {
			return err
		}
	case unchanged:
	}
	return os.Remove(path)
}

// Checksum returns the checksum of the content that write produces for a path. It ignores the carriage returns of a
// text file, because Git may add or remove them.
func Checksum(path string, write func(io.Writer) error) (string, error) {
	hash := sha256.New()
	var to io.Writer = hash
	if slices.Contains(textExtensions, filepath.Ext(path)) {
		to = withoutCarriageReturns{hash}
	}
	err := write(to)
	return hex.EncodeToString(hash.Sum(nil)), err
}

// checksumOfFile returns false unless path is a readable regular file.
func checksumOfFile(path string) (string, bool) {
	if !isRegular(path) {
		return "", false
	}
	file, err := os.Open(path)
	if err != nil {
		return "", false
	}
	defer file.Close()
	sum, err := Checksum(path, func(w io.Writer) error {
		_, err := io.Copy(w, file)
		return err
	})
	return sum, err == nil
}

var textExtensions = []string{".html", ".md", ".svg", ".txt"}

type withoutCarriageReturns struct{ to io.Writer }

func (w withoutCarriageReturns) Write(text []byte) (int, error) {
	_, err := w.to.Write(bytes.ReplaceAll(text, []byte("\r"), nil))
	return len(text), err
}

// alternative returns the nth name to try for a file. The name 0 is path itself.
func alternative(path string, n int) string {
	extension := filepath.Ext(path)
	stem := strings.TrimSuffix(path, extension)
	switch n {
	case 0:
		return path
	case 1:
		return stem + ".benchctl" + extension
	}
	return fmt.Sprintf("%s.benchctl-%d%s", stem, n, extension)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func isRegular(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular()
}
