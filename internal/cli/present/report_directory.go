package present

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/outputfile"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// reportDirectory writes the files of a report, and then removes those of the previous one.
type reportDirectory struct {
	app      *cmdenv.App
	dir      string
	authored bool // the files are drawn from an author's Markdown
	written  []string
	omitted  []string // the slides that do not apply
	unlisted error    // why some file could not be listed as a report's
}

// DraftDirectory returns where to write a draft. If dir has an author's review or its slides, that is a subdirectory.
func DraftDirectory(a *cmdenv.App, dir string) string {
	free := dir
	for n := 1; outputfile.HasEditedReview(free) || outputfile.HasAuthoredFiles(free, filepath.Join(free, slideDirectory)); n++ {
		free = filepath.Join(dir, "draft")
		if n > 1 {
			free += "-" + strconv.Itoa(n)
		}
	}
	if free != dir {
		tables.WriteNotes(a.Stderr, "·", []string{"the review in " + dir + " was edited, so the new draft goes to " + free})
	}
	return free
}

func (d *reportDirectory) path(name string) string {
	return filepath.Join(d.dir, filepath.FromSlash(name))
}

// writeAll writes some files and then the page that links to them. It returns the address of each.
func (d *reportDirectory) writeAll(files []deck.File, p page.Page) (map[string]string, error) {
	addresses := map[string]string{}
	for _, file := range files {
		if file.Content == nil {
			d.omitted = append(d.omitted, d.path(file.Name))
			continue
		}
		var err error
		addresses[file.Name], err = d.write(file.Name, file.Write)
		if err != nil {
			return nil, err
		}
	}
	for _, part := range p.Review {
		for i, slide := range part.Slides {
			part.Slides[i].PNG = addresses[slide.PNG]
			part.Slides[i].SVG = addresses[slide.SVG]
		}
	}
	p.Deck = addresses[p.Deck]
	index, err := d.write(indexFile, p.WriteHTML)
	if err != nil {
		return nil, err
	}
	addresses[indexFile] = index
	fmt.Fprintln(d.app.Stderr, "wrote", d.path(index))
	fmt.Fprintln(d.app.Stderr, "wrote", d.path(p.Deck))
	return addresses, nil
}

// write writes a file, and returns its address relative to the page.
func (d *reportDirectory) write(name string, content func(io.Writer) error) (string, error) {
	target := d.path(name)
	err := os.MkdirAll(filepath.Dir(target), 0o755)
	if err != nil {
		return "", fmt.Errorf("create the directory of the slides: %w", err)
	}
	written, err := d.app.WriteOwn(target, content)
	if err != nil {
		return "", err
	}
	d.written = append(d.written, written)
	err = outputfile.MarkReport(written, d.authored)
	d.unlisted = cmp.Or(d.unlisted, err)
	return path.Join(path.Dir(name), filepath.Base(written)), nil
}

// noteFileName points to the file that the user wanted, if the directory is named like one.
func (d *reportDirectory) noteFileName(byExtension map[string]string) {
	file := byExtension[strings.ToLower(filepath.Ext(d.dir))]
	if file != "" {
		tables.WriteNotes(d.app.Stderr, "·", []string{d.dir + " is a directory: open " + d.path(file)})
	}
}

// removeOutdated names the files that it has to keep, so that none passes for a result of this report. It
// removes nothing if a user's file was in the way, because the command then fails.
func (d *reportDirectory) removeOutdated(subdirectories ...string) error {
	if d.app.OwnFiles.Failure() != nil {
		return nil
	}
	if d.unlisted != nil {
		tables.WriteNotes(d.app.Stderr, "!", []string{"files of an earlier report may remain: " + d.unlisted.Error()})
		return nil
	}
	kept, err := outputfile.RemoveOutdated(moreslices.Map(subdirectories, d.path), d.written)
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
