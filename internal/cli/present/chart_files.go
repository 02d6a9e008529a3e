package present

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// DefaultPlotFile returns the file that `plot` writes without -o.
func DefaultPlotFile(kind string) string { return kind + ".png" }

// WritePictures renders a figure to a file, and returns the file's path. The parts after the first
// get files of their own if they are slides, or if the file cannot hold them.
func WritePictures(a *cmdenv.App,
	put cmdenv.FileWriter, figure chart.Figure, file string, format chart.Format, look chart.Theme,
) (written string, err error) {
	parts := figure.Pictures()
	written, whole, err := DrawWhole(a, put, figure, parts[0], file, format, look)
	if err != nil {
		return "", err
	}
	if whole && !isSlideSized(look) {
		parts = parts[:1]
	}
	for _, part := range parts[1:] {
		_, err := DrawPicture(a, a.WriteOwn, part, part.FileName(file), format, look)
		if err != nil {
			return "", err
		}
	}
	var notes []string
	if !whole {
		notes = append(notes, fmt.Sprintf(
			"%s has only part 1 of %d: an SVG without --size or --preset slide holds all parts", written, len(parts)))
	}
	if stale := partFilesAfter(file, len(parts)); len(stale) > 0 {
		notes = append(notes, "left over from an earlier chart, and not updated: "+strings.Join(stale, ", "))
	}
	tables.WriteNotes(a.Stderr, "!", notes)
	return written, nil
}

// DrawWhole renders all parts of a figure to one file or, if the file cannot hold them, the given part.
func DrawWhole(a *cmdenv.App,
	put cmdenv.FileWriter, figure, part chart.Figure, file string, format chart.Format, look chart.Theme,
) (written string, whole bool, err error) {
	divided := part.Provenance.Picture > 0
	whole = true
	if isSlideSized(look) {
		if part.Provenance.Picture == 1 && !plot.OptionsOf(part.Provenance).Brief {
			figure, whole = figure.FirstSlide()
		} else { // a brief chart has the pages of the deck
			figure, whole = part, false
		}
	}
	if divided {
		written, err = DrawPicture(a, put, figure, file, format, look)
		if !errors.Is(err, chart.ErrSmall) {
			return written, whole, err
		}
	}
	written, err = DrawPicture(a, put, part, file, format, look)
	return written, !divided, err
}

// isSlideSized reports whether a theme has the size and the large text of the slide preset.
func isSlideSized(look chart.Theme) bool {
	slide := chart.SlidePreset
	return look.Width == slide.Width && look.Height == slide.Height && look.Label.Font.Size == slide.Label.Font.Size
}

// partFilesAfter returns the existing part files of a chart whose number is above `last`.
func partFilesAfter(file string, last int) (files []string) {
	dir, base := filepath.Split(file)
	entries, _ := os.ReadDir(filepath.Dir(file)) // an unreadable directory only costs the notice
	for _, entry := range entries {
		stem := strings.TrimSuffix(entry.Name(), filepath.Ext(base))
		number, err := strconv.Atoi(stem[len(strings.TrimRight(stem, "0123456789")):])
		part := chart.Figure{Provenance: chart.Provenance{Picture: number}}
		if err == nil && number > last && part.FileName(base) == entry.Name() {
			files = append(files, dir+entry.Name())
		}
	}
	return files
}

// DrawPicture renders one picture to a file.
func DrawPicture(a *cmdenv.App, put cmdenv.FileWriter, figure chart.Figure, file string, picture chart.Format, look chart.Theme) (string, error) {
	written, err := put(file, func(w io.Writer) error { return figure.Render(w, picture, look) })
	if err != nil {
		return "", plotting.ExplainEmpty(figure, err)
	}
	fmt.Fprintln(a.Stderr, "wrote", written)
	missing := figure.MissingGlyphs()
	if missing != "" && picture != chart.SVG {
		tables.WriteNotes(a.Stderr, "!", []string{fmt.Sprintf(
			"no installed font has %q, so %s shows escape codes: install a font for that script, or write an SVG",
			missing, written)})
	}
	return written, nil
}
