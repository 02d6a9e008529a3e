// Package slide draws tables, lists and horizontal bars, and has the colours and sizes of all charts. Its text never
// shrinks, so whatever does not fit continues on a further page. Package chart puts a frame around each.
//
// The package knows no units. A value arrives as a text, and as a fraction of its scale.
package slide

import (
	"github.com/benchctl/benchctl/internal/text/format"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Slide is a drawing with rows: panels of bars, a table or else a list.
type Slide struct {
	Stores []string // all that need a colour
	Table  *Table
	List   List
	Panels []Panel
}

// Texts returns the rows of a table, or the items of a list.
func (s Slide) Texts() (texts []string) {
	for _, item := range s.List {
		texts = append(texts, item.Text.String())
	}
	if s.Table == nil {
		return texts
	}
	for _, row := range s.Table.texts() {
		var cells []string
		for _, cell := range row {
			cells = append(cells, cell.String())
		}
		texts = append(texts, format.JoinNames(cells...))
	}
	return texts
}

// Panel is a column of a slide, with groups of bars.
type Panel struct {
	Title  string
	Set    string // neighbours with the same one stay side by side if they fit
	Scale  string // panels with the same one draw equal values equally long, on all pages
	Groups []Group
	// Aside and Lead name the columns of [Bar.Aside] and [Group.Lead].
	Aside, Lead string
	Change      string // of the whole panel, which stands opposite its title
	Ticks       []Rule // of the bars' scale
}

// The geometry of a slide, in points from its top left corner.
const (
	Width      = 1280
	Height     = 720
	Margin     = 48
	lineHeight = 24
)

// Page is the part of a [Slide] that fits inside a frame.
type Page struct {
	Content Slide
	Height  vg.Length // that the content needs
	Draw    func(draw.Canvas)
}

// box is a part of a slide.
type box struct{ left, top, right, bottom float64 }

func (b box) width() float64  { return b.right - b.left }
func (b box) height() float64 { return b.bottom - b.top }

// Title returns the first of some titles that fits one line, or else the last. It skips empty ones.
func Title(titles ...string) string {
	for _, title := range titles {
		if title != "" && titleWidth(title) <= Width-2*Margin {
			return title
		}
	}
	return titles[len(titles)-1]
}

// Pages divides the rows into pages of some size. Each draws on a canvas of at least that size.
func (s Slide) Pages(pen Pen, size vg.Point) []Page {
	ruler := newSheet(pen, s.Stores, nil)
	area := box{right: size.X.Points(), bottom: size.Y.Points()}
	switch {
	case s.Table != nil:
		return s.Table.pages(ruler, area)
	case s.Panels != nil:
		return barPages(ruler, area, s.Panels)
	}
	return s.List.pages(ruler, area)
}

// page returns a page that `paint` draws on a sheet like this one.
func (s *sheet) page(content Slide, height float64, paint func(*sheet, box)) Page {
	content.Stores = s.stores
	return Page{content, vg.Length(height), func(c draw.Canvas) {
		paint(newSheet(s.Pen, s.stores, &c), box{right: c.Size().X.Points(), bottom: c.Size().Y.Points()})
	}}
}
