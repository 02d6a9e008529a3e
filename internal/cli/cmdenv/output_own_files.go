package cmdenv

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/benchctl/benchctl/internal/cli/outputfile"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// FileWriter writes a file and returns its path. It is [WriteNamed] or [App.WriteOwn].
type FileWriter func(path string, write func(io.Writer) error) (written string, err error)

// WriteNamed writes a file whose name the user gave, and so replaces any file of that name.
func WriteNamed(path string, write func(io.Writer) error) (string, error) {
	return path, Create(path, write)
}

// WriteOwn writes a file whose name benchctl chose. If a user's file has that name, it uses
// another name, and the command fails once it has done its work: see [OwnFiles.Failure].
func (a *App) WriteOwn(path string, write func(io.Writer) error) (string, error) {
	var content bytes.Buffer
	err := write(&content)
	if err != nil {
		return "", fmt.Errorf("write %s: %w", path, err)
	}
	path, err = a.claim(path, Writing(content.Bytes()))
	if err != nil {
		return "", err
	}
	err = replace(path, content.Bytes())
	if err != nil {
		return path, fmt.Errorf("write %s: %w", path, err)
	}
	return path, nil
}

// StreamOwn is like [App.WriteOwn], but calls write twice instead of buffering the content.
func (a *App) StreamOwn(path string, write func(io.Writer) error) (string, error) {
	path, err := a.claim(path, write)
	if err != nil {
		return "", err
	}
	return path, Stream(path, write)
}

// WriterFor returns the writer for a file that has a default name unless a flag gives one.
func (a *App) WriterFor(given string) FileWriter {
	if given == "" {
		return a.WriteOwn
	}
	return WriteNamed
}

// claim chooses the path for the content that write produces, and lists it as benchctl's own.
func (a *App) claim(path string, write func(io.Writer) error) (string, error) {
	sum, err := outputfile.Checksum(path, write)
	if err != nil {
		return "", fmt.Errorf("write %s: %w", path, err)
	}
	claim, err := outputfile.Prepare(path, sum)
	if err != nil {
		return "", fmt.Errorf("write %s: %w", path, err)
	}
	var notes []string
	if claim.Path != path {
		notes = append(notes, fmt.Sprintf("kept %s, which is not benchctl's file: the new file is %s", path, claim.Path))
		a.OwnFiles.blocked = append(a.OwnFiles.blocked, path)
	}
	if claim.Backup != "" {
		a.OwnFiles.backups = append(a.OwnFiles.backups, claim.Backup)
	}
	err = outputfile.Record(claim.Path, sum)
	if err != nil {
		notes = append(notes, fmt.Sprintf("cannot list %s as benchctl's own file: %v", claim.Path, err))
	}
	tables.WriteNotes(a.Stderr, "!", notes)
	return claim.Path, nil
}

// OwnFiles records what a command found under the names that benchctl chose.
type OwnFiles struct {
	blocked []string // the user's files, which have not been replaced
	backups []string // the copies of files that may have been edited
}

// Notes returns a note on the copies, if there are any.
func (o *OwnFiles) Notes() []string {
	if len(o.backups) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("kept a copy of each replaced file that was edited, or not listed in %s: %s",
		outputfile.Manifest, strings.Join(o.backups, ", "))}
}

// Failure returns an error if a user's file was in the way, because a pipeline would take it for the
// new result. The error has no kind, so the exit code of a verdict takes precedence.
func (o *OwnFiles) Failure() error {
	if len(o.blocked) == 0 {
		return nil
	}
	return fmt.Errorf("cannot write %s: benchctl replaces only its own files, so move yours away or write to another place", strings.Join(o.blocked, ", "))
}

// Writing returns a function that writes content.
func Writing(content []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
}
