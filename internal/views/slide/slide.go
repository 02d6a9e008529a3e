// Package slide lays out the slides of a deck. A slide has a title, its conditions, a footer, and one of
// three forms: a table, horizontal bars or lines. All slides have the same margins and font sizes, so
// whatever does not fit continues on a further page.
//
// The package knows no units. A value arrives as a text, and as a fraction of its scale.
package slide

import (
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"
)

// Slide is the content of a slide. It has either a table or panels.
type Slide struct {
	Title, Subtitle string
	// Warning holds some wordings of one warning, the longest first. The first that fits is drawn.
	Warning []string
	// Testbed and Method are the sentences of the footer. Those of Testbed that do not fit follow the subtitle, so
	// none is lost. Method has the most important first, and those that do not fit are omitted.
	Testbed, Method []string
	Stores          []string // all that need a colour
	Table           *Table
	Panels          []Panel
}

// Panel is a column of a slide, with either groups of bars or lines.
type Panel struct {
	Title  string
	Groups []Group
	// Aside and Lead name the columns of [Bar.Aside] and [Group.Lead].
	Aside, Lead string
	Ticks       []Rule // of the bars' scale
	Plot        *Plot
}

// The geometry of a slide, in points from its top left corner.
const (
	width, height = 1280, 720
	margin        = 48
	gutter        = 64 // between panels
	lineHeight    = 24
	footerHeight  = 80
	titleHeight   = 46 // of a panel
	mostPanels    = 3
	mostLines     = 2 // of a warning, and of the footer
	smallLine     = 22
)

// A body draws the part of one page between the conditions and the footer.
type body func(s *sheet, area box)

// box is a part of a slide.
type box struct{ left, top, right, bottom float64 }

func (b box) width() float64  { return b.right - b.left }
func (b box) height() float64 { return b.bottom - b.top }

// column returns one of some equally wide parts.
func (b box) column(i, of int) box {
	each := (b.width() - gutter*float64(of-1)) / float64(of)
	b.left += float64(i) * (each + gutter)
	b.right = b.left + each
	return b
}

// Title returns the first of some titles that fits one line, or else the last. It skips empty ones.
func Title(titles ...string) string {
	for _, title := range titles {
		if title != "" && titleWidth(title) <= width-2*margin {
			return title
		}
	}
	return titles[len(titles)-1]
}

// Pages returns the number of pages that the slide needs.
func (s Slide) Pages(pen Pen) int { return len(s.bodies(pen)) }

// bodies divides the content at the usual size of a slide, so that a page is the same in every format.
func (s Slide) bodies(pen Pen) []body {
	ruler := newSheet(pen, s.Stores, nil)
	area := s.drawHead(ruler)
	if s.Table != nil {
		return s.Table.pages(ruler, area)
	}
	if s.Panels[0].Plot == nil {
		return barPages(ruler, area, s.Panels)
	}
	var bodies []body
	for panels := range slices.Chunk(s.Panels, s.panelsPerPage(ruler, area)) {
		if panels[0].Plot != nil {
			bodies = append(bodies, linePages(ruler, area, panels)...)
		} else {
			bodies = append(bodies, barPages(ruler, area, panels)...)
		}
	}
	return bodies
}

func (s Slide) panelsPerPage(ruler *sheet, area box) int {
	needed := 0.0
	for _, p := range s.Panels {
		needed = max(needed, ruler.widthOf(heading, p.Title), p.linesWidth(ruler))
	}
	for n := min(len(s.Panels), mostPanels); n > 1; n-- {
		leavesOneAlone := n == mostPanels && len(s.Panels)%n == 1
		if !leavesOneAlone && needed <= area.column(0, n).width() {
			return n
		}
	}
	return 1
}

// Draw draws one page, counting from 0. It scales the slide to the canvas.
func (s Slide) Draw(c draw.Canvas, pen Pen, page int) {
	bodies := s.bodies(pen)
	on := newSheet(pen, s.Stores, &c)
	on.fill(box{right: on.width, bottom: on.height}, pen.Background)
	area := s.drawHead(on)
	bodies[page](on, area)
	footer, _ := s.footer(on, area.width())
	for i, line := range footer {
		on.write(small, margin, area.bottom+34+smallLine*float64(i), line)
	}
	if len(bodies) > 1 {
		on.writeBefore(small, area.right, 26, fmt.Sprintf("%d of %d", page+1, len(bodies)))
	}
}

// drawHead draws the title, the conditions and the warning, and returns the room for the body.
func (s Slide) drawHead(on *sheet) box {
	area := box{left: margin, right: on.width - margin, bottom: on.height - footerHeight}
	y := 28.0
	for _, line := range on.wrap(title, s.Title, area.width()) {
		y += 38
		on.write(title, margin, y, line)
	}
	y += 10
	for _, line := range on.wrap(soft, s.Subtitle, area.width()) {
		y += 26
		on.write(soft, margin, y, line)
	}
	_, overflow := s.footer(on, area.width())
	for _, line := range overflow {
		y += smallLine
		on.write(small, margin, y, line)
	}
	for i, text := range s.Warning {
		lines := on.wrap(warning, text, area.width())
		if len(lines) > mostLines && i < len(s.Warning)-1 {
			continue
		}
		for _, line := range lines {
			y += 26
			on.write(warning, margin, y, line)
		}
		break
	}
	area.top = y + 22
	return area
}

// footer returns the lines of the footer, and those of the test bed for which it has no room.
func (s Slide) footer(on *sheet, room float64) (footer, overflow []string) {
	const essential = 2 // sentences of the method, which displace the test bed
	lines := func(parts ...[]string) []string {
		return on.wrap(small, strings.Join(slices.Concat(parts...), " "), room)
	}
	var method, testbed []string
	addMethod := func(sentences []string) {
		for _, sentence := range sentences {
			if len(lines(method, []string{sentence}, testbed)) <= mostLines {
				method = append(method, sentence)
			}
		}
	}
	first := min(essential, len(s.Method))
	addMethod(s.Method[:first])
	testbed = s.Testbed
	for len(lines(method, testbed)) > mostLines {
		testbed = testbed[:len(testbed)-1]
	}
	addMethod(s.Method[first:])
	overflow = lines(s.Testbed[len(testbed):])
	footer = slices.Concat(lines(method), lines(testbed))
	if len(footer) > mostLines {
		footer = lines(method, testbed)
	}
	return footer, overflow
}
