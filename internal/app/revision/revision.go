// Package revision provides the server binaries that a bisection measures. It builds them from
// the commits of a git repository, or takes them from a list of ready binaries.
//
// An error that is the user's mistake, such as an unknown revision, matches [usage.Err].
package revision

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// A Revision is a commit or a ready binary.
type Revision struct {
	ID      string    // the commit's hash, or the binary's SHA-256
	Short   string    // the abbreviated hash, or a name from the binary's path; unique in its Source
	Subject string    // the commit's subject, or the binary's path; untrusted text without control characters
	Date    time.Time // the committer date; zero for a ready binary
}

// A Binary is the server binary of a revision. It stays in place until its Source is closed.
type Binary struct {
	Path   string // absolute
	SHA256 string
	Cached bool          // no build was needed
	Took   time.Duration // the duration of checkout and build; zero if Cached
}

// A BuildError reports that one revision does not build. Other revisions may still build.
type BuildError struct {
	Revision Revision
	Log      string // the path of the file with the build's output
	Err      error
}

func (e *BuildError) Error() string {
	return fmt.Sprintf("build %s: %v; see %s", e.Revision.Short, e.Err, e.Log)
}

func (e *BuildError) Unwrap() error { return e.Err }

// A Source is a sequence of revisions. It is not safe for concurrent use.
type Source interface {
	// Revisions returns at least two revisions, oldest first: the good end, the revisions
	// between the ends, and the bad end. Each commit is the first parent of the next.
	Revisions() []Revision
	// Notes returns sentences for the user, for example that the merge base replaces the good revision.
	Notes() []string
	// Binary returns the binary of revision i, and builds it if necessary. The build's processes
	// have been killed when it returns. Any error other than a *BuildError is fatal.
	Binary(ctx context.Context, i int) (Binary, error)
	// Close removes the work tree. Cached binaries and build logs remain.
	Close() error
}

// oneLine replaces each run of control characters and spaces with one space.
func oneLine(text string) string {
	words := strings.FieldsFunc(strings.ToValidUTF8(text, "\uFFFD"), func(r rune) bool {
		return r == ' ' || r < 0x20 || format.Steers(r)
	})
	return strings.Join(words, " ")
}

// lastLine returns the last line of a program's output that is not blank.
func lastLine(output string) string {
	output = strings.TrimSpace(output)
	return oneLine(output[strings.LastIndexByte(output, '\n')+1:])
}

// checkExecutable returns an error unless path is a regular file that can be executed.
func checkExecutable(path string) error {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file", path)
	case info.Size() == 0:
		return fmt.Errorf("%s is empty", path)
	case info.Mode()&0o111 == 0:
		return fmt.Errorf("%s is not executable", path)
	}
	return nil
}

// hashExecutable returns the SHA-256 of an executable file.
func hashExecutable(path string) (string, error) {
	if err := checkExecutable(path); err != nil {
		return "", err
	}
	return hashFile(path)
}

func hashFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return "", err
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
