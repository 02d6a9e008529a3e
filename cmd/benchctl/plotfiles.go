package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/report"
)

// emptyError is the error for a chart with no data.
type emptyError struct{ why string }

func (e *emptyError) Error() string { return "there is nothing to draw: " + e.why }

// drawPictures renders a figure to a file that the user named.
func (a *app) drawPictures(figure chart.Figure, file string, format chart.Format, look chart.Theme) error {
	_, err := a.writePictures(writeNamed, figure, file, format, look)
	return err
}

// writePictures renders a figure to a file, and returns the file's path. If the figure has several
// parts, those after the first are also written to files of their own.
func (a *app) writePictures(put fileWriter, figure chart.Figure, file string, format chart.Format, look chart.Theme) (written string, err error) {
	parts := figure.Pictures()
	whole := len(parts) > 1 && !isSlideSized(look)
	if whole {
		written, err = a.draw(put, figure, file, format, look)
		whole = !errors.Is(err, chart.ErrSmall)
	}
	if !whole {
		written, err = a.draw(put, parts[0], file, format, look)
	}
	if err != nil {
		return "", err
	}
	for _, part := range parts[1:] {
		_, err := a.draw(a.writeOwn, part, part.FileName(file), format, look)
		if err != nil {
			return "", err
		}
	}
	var notes []string
	if len(parts) > 1 && !whole {
		notes = append(notes, fmt.Sprintf("%s has only part 1 of %d: an SVG without --size or --preset slide holds all parts", written, len(parts)))
	}
	if stale := partFilesAfter(file, len(parts)); len(stale) > 0 {
		notes = append(notes, "left over from an earlier chart, and not updated: "+strings.Join(stale, ", "))
	}
	report.Notes(a.stderr, "!", notes)
	return written, nil
}

// omissionsOf returns a figure's notes on the runs and results that it does not show.
func omissionsOf(figure chart.Figure) []string {
	if figure.Provenance.Basis == "" {
		return figure.Missing
	}
	return append([]string{figure.Provenance.Basis}, figure.Missing...)
}

// listsOmittedRuns reports whether a chart's provenance includes runs that it did not draw. One
// release wrote such charts, and said so only in their text.
func listsOmittedRuns(file string, p chart.Provenance) bool {
	content, err := os.ReadFile(file)
	return err == nil && p.Basis == "" && bytes.Contains(content, []byte(". Left out: "))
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

// redrawPicture renders one of a figure's pictures, counting from 1.
func (a *app) redrawPicture(figure chart.Figure, number int, file string, format chart.Format, look chart.Theme) error {
	pictures := figure.Pictures()
	if number < 1 || number > len(pictures) {
		return usagef("the file is part %d of a chart that now ends with part %d: plot the chart without --from", number, len(pictures))
	}
	_, err := a.draw(writeNamed, pictures[number-1], file, format, look)
	return err
}

// draw renders one picture to a file.
func (a *app) draw(put fileWriter, figure chart.Figure, file string, picture chart.Format, look chart.Theme) (string, error) {
	written, err := put(file, func(w io.Writer) error { return figure.Render(w, picture, look) })
	if errors.Is(err, chart.ErrEmpty) {
		if len(figure.Missing) > 0 {
			return "", &emptyError{strings.Join(figure.Missing, "; ")}
		}
		return "", &emptyError{"no operation of the selected runs succeeded: `benchctl runs` shows the error counts"}
	}
	if err == nil {
		fmt.Fprintln(a.stderr, "wrote", written)
	}
	return written, err
}
