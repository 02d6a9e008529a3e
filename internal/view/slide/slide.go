// Package slide lays out the frame of every chart: a title, its conditions and a footer. It also draws
// tables and horizontal bars. All charts have the same margins and font sizes, so whatever does not fit
// continues on a further page.
//
// The package knows no units. A value arrives as a text, and as a fraction of its scale.
package slide

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Slide is the content of a slide. It has a table, panels, or only the frame.
type Slide struct {
	Title  string
	Number string   // such as "2 of 3"
	Facts  []Fact   // in the order in which they are read
	Stores []string // all that need a colour
	Table  *Table
	Panels []Panel

	KeepDetails bool // the footer grows for the details too
}

// Fact is a whole sentence in the frame of a slide.
type Fact struct {
	Role Role
	Text string
}

// Role decides where a fact is drawn, and what happens if there is no room.
type Role int

// The roles. The footer grows for its notes and conditions, so none is lost.
const (
	Subject   Role = iota // in the subtitle
	Warning               // in the red line
	Note                  // in the footer: how to read the values
	Detail                // after the notes, if there is room
	Condition             // at the end of the footer: the origin, the test bed and the settings
)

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

// Page is the part of a table or of bars that stands between the conditions and the footer.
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

// Pages divides the table or the bars into pages of some size. Each draws on a canvas of at least that size.
func (s Slide) Pages(pen Pen, size vg.Point) []Page {
	ruler := newSheet(pen, s.Stores, nil)
	area := box{right: size.X.Points(), bottom: size.Y.Points()}
	if s.Table != nil {
		return s.Table.pages(ruler, area)
	}
	return barPages(ruler, area, s.Panels)
}

// page returns a page that `paint` draws on a sheet like this one.
func (s *sheet) page(content Slide, height float64, paint func(*sheet, box)) Page {
	content.Stores = s.stores
	return Page{content, vg.Length(height), func(c draw.Canvas) {
		paint(newSheet(s.Pen, s.stores, &c), box{right: c.Size().X.Points(), bottom: c.Size().Y.Points()})
	}}
}
