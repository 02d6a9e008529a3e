package chart

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// tallestStack is the largest page that PDF viewers accept, in points. It also bounds the memory
// of a PNG.
const tallestStack = 14_400

const (
	minZoom       = 0.3 // below which no text is legible
	minBody       = 240 // the height below which a page of rows is useless
	narrowestPage = 900
)

// stack is the layout of one file: one frame around the drawings of its parts.
type stack struct {
	theme               Theme // in the coordinates of a slide
	head, drawing, foot section
	parts               int
	height              vg.Length // of the file
}

// section is anything that is laid out and can be drawn: panels, rows or text.
type section struct {
	size vg.Point
	draw func(draw.Canvas)
}

func space(height vg.Length) section { return section{vg.Point{Y: height}, func(draw.Canvas) {}} }

// column puts sections below each other.
func column(parts ...section) (all section) {
	for _, part := range parts {
		all.size.X = max(all.size.X, part.size.X)
		all.size.Y += part.size.Y
	}
	all.draw = func(c draw.Canvas) {
		for _, part := range parts {
			c.Min.Y = c.Max.Y - part.size.Y
			part.draw(c)
			c.Max.Y = c.Min.Y
		}
	}
	return all
}

// stacked lays out a figure. The page grows if it may. Otherwise all of the figure is scaled down until it fits.
func (f Figure) stacked(theme Theme) (stack, error) {
	zoom := theme.zoom
	if theme.sized {
		zoom = max(min(theme.Width/slide.Width, theme.Height/slide.Height), documentZoom)
	}
	zoom = min(zoom, theme.Width/narrowestPage)
	if f.Table != nil || f.Rows != nil || f.pageSize.X > 0 {
		zoom = min(zoom, theme.Width/slide.Width)
	}
	if theme.narrow {
		zoom = 1
	}
	lowestZoom := min(zoom, minZoom)
	if theme.shrinks {
		lowestZoom /= 3
	}
	frame := f.frame()
	for ; zoom >= lowestZoom && zoom > 0; zoom *= 0.9 {
		s := stack{theme: theme.unzoomed(zoom), height: theme.Height}
		var room vg.Point
		s.head, s.foot, room = frame.layOut(s.theme)
		parts := f.sections(s.theme, room)
		s.parts = len(parts)
		var spaced []section
		for _, part := range parts {
			spaced = append(spaced, part, space(s.theme.Gap))
		}
		s.drawing = column(spaced...)
		excess := s.drawing.size.Sub(room).Sub(vg.Point{Y: s.theme.Gap})
		const rounding = 0.01
		if excess.X > rounding || theme.sized && excess.Y > rounding {
			continue
		}
		s.height += vg.Length(math.Ceil(max((excess.Y-rounding)*zoom, 0).Points()))
		return s, nil
	}
	return stack{}, usererr.With(usererr.LargerChart, usererr.Errorf(ErrSmall, "a chart of %g by %g points is too small for %s and %d series",
		theme.Width, theme.Height, format.Count(len(f.Panels), "panel"), len(f.Series)))
}

// roomOnSlide returns the size that the frame leaves for the drawing on a slide.
func (f Figure) roomOnSlide() vg.Point {
	_, _, room := f.frame().layOut(SlidePreset)
	return room
}

// sections lays out the bodies of a figure's pictures. Each fills the room, or exceeds it.
func (f Figure) sections(theme Theme, room vg.Point) (all []section) {
	if len(f.Trellises) > 0 {
		return f.trellisSections(theme, room)
	}
	f = f.withoutEmptyPanels()
	room.Y = max(room.Y, minBody)
	switch {
	case f.Image != nil:
		return []section{f.Image.section(room)}
	case f.hasRows():
		return f.rowSections(theme, room)
	case f.limited:
		return []section{f.arranged(theme, room).section()}
	case theme.sized || theme.live:
		return []section{f.multiplied().arranged(theme, room).section()}
	}
	parts := f.parts()
	theme.Grows = theme.Grows || len(parts) > 1
	for _, part := range parts {
		all = append(all, column(theme.heading(part.headingIn(f), ""), part.arranged(theme, room).section()))
	}
	return all
}

// headingIn returns the words that set a part apart from the whole figure.
func (f Figure) headingIn(whole Figure) string {
	everywhere, _ := whole.labels()
	common, _ := f.labels()
	words := slices.DeleteFunc(common, func(word string) bool { return slices.Contains(everywhere, word) || slices.Contains(f.heading, word) })
	heading := format.JoinNames(append(words, f.heading...)...)
	switch {
	case !f.unaligned:
		return heading
	case heading == "":
		return scalesDiffer
	}
	return heading + ". " + scalesDiffer
}

// heading returns the ruled title of a later part, and its subtitle. Either may be empty.
func (t Theme) heading(title, subtitle string) section {
	var parts []section
	if title != "" {
		rule := func(c draw.Canvas) {
			c.StrokeLine2(draw.LineStyle{Color: t.Axis, Width: gridWidth}, c.Min.X, c.Min.Y, c.Max.X, c.Min.Y)
		}
		parts = append(parts, t.paragraph(t.Panel, 0, title), section{vg.Point{Y: 10}, rule}, space(labelGap/2))
	}
	if subtitle != "" {
		parts = append(parts, t.paragraph(t.Subtitle, 2, subtitle), space(labelGap))
	}
	return column(parts...)
}

// rowSections returns the pages of a table or of bars.
func (f Figure) rowSections(theme Theme, room vg.Point) (all []section) {
	if theme.narrow {
		return f.narrowRows(theme, room.X)
	}
	if !theme.sized { // whatever fits a slide stays in one piece
		room.Y = max(room.Y, f.roomOnSlide().Y)
	}
	size := vg.Point{X: max(room.X, f.pageSize.X), Y: max(room.Y, f.pageSize.Y)}
	for _, page := range f.slide().Pages(theme.pen(), cmp.Or(f.pageSize, room)) {
		all = append(all, section{size, page.Draw})
	}
	if f.pageSize.X > 0 {
		return all[min(f.page, len(all)-1):][:1]
	}
	return all
}

// narrowRows lays out the rows that a figure has on its slide again, and gives them the height that they need.
func (f Figure) narrowRows(theme Theme, width vg.Length) (all []section) {
	content := f.slide()
	if f.pageSize.X > 0 {
		content = content.Pages(theme.pen(), f.pageSize)[f.page].Content
	}
	add := func(part slide.Slide) {
		for _, page := range part.Pages(theme.pen(), vg.Point{X: width, Y: tallestStack}) {
			all = append(all, section{vg.Point{X: width, Y: page.Height}, page.Draw})
		}
	}
	if content.Table == nil {
		add(content)
		return all
	}
	for rows := content.Table.Rows; len(rows) > 0; { // the name of a group has no room beside its rows
		head := rows[0]
		group := &slide.Table{Corner: content.Table.Corner, Columns: content.Table.Columns}
		for ; len(rows) > 0 && rows[0].SharesGroup(head); rows = rows[1:] {
			group.Rows = append(group.Rows, slide.Row{Name: rows[0].Name, Cells: rows[0].Cells})
		}
		first := len(all)
		add(slide.Slide{Table: group, Stores: content.Stores})
		all[first] = column(theme.heading(head.Group.String(), head.Load.String()), all[first])
	}
	return all
}

func (s stack) paint(c vg.Canvas) {
	page := draw.NewCanvas(&zoomed{Canvas: c, by: s.theme.zoom, dark: s.theme.dark}, s.theme.Width, s.height/s.theme.zoom)
	if _, filled := c.(shapingCanvas); !filled {
		fill(page, page.Rectangle, s.theme.Background)
	}
	page = draw.Crop(page, s.theme.Margin, -s.theme.Margin, 0, 0)
	column(s.head, s.drawing).draw(page)
	page.Max.Y = page.Min.Y + s.foot.size.Y
	s.foot.draw(page)
}
