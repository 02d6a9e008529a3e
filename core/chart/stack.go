package chart

import (
	"math"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// tallestStack is the largest page that PDF viewers accept, in points. It also bounds the memory
// of a PNG.
const tallestStack = 14_400

// stack is the content of one file, from top to bottom.
type stack []section

// section is a figure, with a theme that has the figure's height.
type section struct {
	figure Figure
	theme  Theme
}

// stacked puts a figure's pictures below each other, between one title and one footer.
func (f Figure) stacked(theme Theme) stack {
	if f.isSlide() {
		return f.stackedPages(theme)
	}
	var pictures []Figure
	var names []string
	if !f.limited && !theme.sized && !theme.Live {
		pictures, names, _ = f.parts()
	}
	if len(pictures) < 2 {
		return stack{{f, f.grown(theme)}}
	}
	sections := make(stack, len(pictures))
	for i, p := range pictures {
		p.heading = names[i]
		if i > 0 {
			p.Title, p.Findings = "", nil
			p.Subtitle = strings.TrimSpace(strings.TrimPrefix(p.Subtitle, f.Subtitle))
		}
		if i < len(pictures)-1 {
			p.Notes, p.Caption, p.Missing, p.Warnings, p.Conditions = nil, nil, nil, nil, nil
			p.Caveats = nil
			p.SlideFooter = nil
		}
		// A section's panels get the height that they have in a picture with a title and a footer.
		own := pictures[i].grown(theme)
		own.Height += pictures[i].panelsHeight(own) - p.panelsHeight(own)
		own.Height = vg.Length(math.Ceil(own.Height.Points())) // a fraction of a pixel would leave a seam
		sections[i] = section{p, own}
	}
	return sections
}

// stackedPages returns the pages of a slide, or only the first if the theme has a fixed size.
func (f Figure) stackedPages(theme Theme) (sections stack) {
	for _, page := range f.pages() {
		sections = append(sections, section{page, theme})
	}
	if theme.sized || theme.Live {
		return sections[:1]
	}
	return sections
}

// panelsHeight returns the height that the texts and the legend leave for the panels.
func (f Figure) panelsHeight(theme Theme) vg.Length {
	a := f.arranged(draw.Canvas{Rectangle: vg.Rectangle{Max: vg.Point{X: theme.Width, Y: theme.Height}}}, theme)
	return a.tiles[0].Max.Y - a.tiles[len(a.tiles)-1].Min.Y
}

func (s stack) height() (total vg.Length) {
	for _, section := range s {
		total += section.theme.Height
	}
	return total
}

func (s stack) paint(c vg.CanvasSizer) error {
	rest := draw.New(c)
	if len(s) > 1 { // a scaled picture would otherwise show gaps between the sections
		fill(rest, rest.Rectangle, s[0].theme.Background)
	}
	for i, section := range s {
		area := rest
		area.Min.Y = s[i+1:].height()
		if err := section.figure.paint(area, section.theme); err != nil {
			return err
		}
		rest.Max.Y = area.Min.Y
	}
	return nil
}
