package present

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/outputfile"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// reportDirectory writes the files of a report, and then removes those of the previous one.
type reportDirectory struct {
	app      *cmdenv.App
	dir      string
	written  []string
	omitted  []string // the slides that do not apply
	unlisted error    // why some file could not be listed as a report's
}

// write writes a file, and returns its address relative to the page.
func (d *reportDirectory) write(name string, content func(io.Writer) error) (string, error) {
	target := filepath.Join(d.dir, filepath.FromSlash(name))
	err := os.MkdirAll(filepath.Dir(target), 0o755)
	if err != nil {
		return "", fmt.Errorf("create the directory of the slides: %w", err)
	}
	written, err := d.app.WriteOwn(target, content)
	if err != nil {
		return "", err
	}
	d.written = append(d.written, written)
	err = outputfile.MarkReport(written)
	d.unlisted = cmp.Or(d.unlisted, err)
	return path.Join(path.Dir(name), filepath.Base(written)), nil
}

// noteFileName points to the file that the user wanted, if the directory is named like one.
func (d *reportDirectory) noteFileName(byExtension map[string]string) {
	file, named := byExtension[strings.ToLower(filepath.Ext(d.dir))]
	switch {
	case file != "":
		tables.WriteNotes(d.app.Stderr, "·", []string{d.dir + " is a directory: open " + filepath.Join(d.dir, file)})
	case named:
		tables.WriteNotes(d.app.Stderr, "·", []string{d.dir + " is a directory, and these runs have no slide deck"})
	}
}

// removeOutdated names the files that it has to keep, so that none passes for a result of this report. It
// removes nothing if a user's file was in the way, because the command then fails.
func (d *reportDirectory) removeOutdated() error {
	if d.app.OwnFiles.Failure() != nil {
		return nil
	}
	if d.unlisted != nil {
		tables.WriteNotes(d.app.Stderr, "!", []string{"files of an earlier report may remain: " + d.unlisted.Error()})
		return nil
	}
	kept, err := outputfile.RemoveOutdated(d.dir, d.written)
	if err != nil {
		return fmt.Errorf("remove the files of the previous report: %w", err)
	}
	for _, file := range d.omitted {
		if outputfile.Owns(file) && !slices.Contains(d.written, file) && !slices.Contains(kept, file) {
			kept = append(kept, file)
		}
	}
	if len(kept) > 0 {
		tables.WriteNotes(d.app.Stderr, "!", []string{"not part of this report, but kept because they may be your work: " + strings.Join(kept, ", ")})
	}
	return nil
}
