package chart

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Format is a file format.
type Format string

// The formats.
const (
	SVG Format = "svg"
	PNG Format = "png"
	PDF Format = "pdf"
)

// ParseFormat returns the format that matches a file name's extension.
func ParseFormat(file string) (Format, error) {
	format := Format(strings.ToLower(strings.TrimPrefix(filepath.Ext(file), ".")))
	if slices.Contains([]Format{SVG, PNG, PDF}, format) {
		return format, nil
	}
	return "", fmt.Errorf("%s: the chart file name must end in .svg, .png or .pdf", file)
}

// ErrEmpty is returned for a figure that has no values.
var ErrEmpty = errors.New("nothing to draw")

// Render draws the figure. The same figure gives the same SVG and PNG, except that text
// beyond the bundled font depends on the installed fonts. If the theme has no fixed size, a figure
// that has several [Figure.Pictures] is drawn as a tall stack of them.
func (f Figure) Render(w io.Writer, format Format, theme Theme) error {
	if f.Empty() {
		return ErrEmpty
	}
	if format != SVG {
		theme = theme.escaping()
	}
	page, err := f.stacked(theme)
	if err != nil {
		return err
	}
	theme.Height = page.height
	if !theme.sized && format != SVG && theme.Height > tallestStack {
		return usererr.Errorf(ErrSmall, "a %s file is too small for %d parts: use SVG", strings.ToUpper(string(format)), page.parts)
	}
	switch format {
	case SVG:
		return newSVG(page, theme).write(w, f)
	case PNG:
		picture := page.rasterized(theme)
		defer spareImages.Put(picture)
		return writePNG(w, picture, f)
	case PDF:
		canvas := newPDF(theme)
		page.paint(canvas)
		return canvas.write(w, f)
	}
	return fmt.Errorf("unknown format %q: want svg, png or pdf", format)
}

// ErrSmall marks errors for a chart size that is too small for the figure.
var ErrSmall = errors.New("too small")
