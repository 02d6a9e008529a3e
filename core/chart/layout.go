package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The fractions of a chart's base height that the title, legend and caption may take, so that
// most of it is left for the data.
const (
	mostTitle   = 0.2
	mostLegend  = 0.2
	mostCaption = 0.22
	mostGrown   = 0.6 // the caption's limit if the chart can grow
)

// arrangement is the computed layout of a figure.
type arrangement struct {
	Figure
	theme  Theme
	area   draw.Canvas // within the margins
	title  []string
	said   []string // the subtitle's lines
	key    key
	label  []string // the lines of the shared x label
	foot   caption
	tiles  []draw.Canvas
	labels int // the largest number of lines in any panel's y label
}

// arranged lays out a figure from top to bottom.
func (f Figure) arranged(c draw.Canvas, theme Theme) arrangement {
	area := draw.Crop(c, theme.Margin, -theme.Margin, theme.Margin*0.8, -theme.Margin*0.9)
	width := area.Size().X
	f = f.multiplied(theme, width)
	a := arrangement{Figure: f, theme: theme, area: area}
	a.title = wrapped(theme.Title, f.Title, width, 2)
	room := theme.least*mostTitle - lineHigh*theme.Title.Font.Size*vg.Length(len(a.title))
	a.said = wrapped(theme.Subtitle, f.Subtitle, width, max(int(room/(lineHigh*theme.Subtitle.Font.Size)), 1))
	a.key = f.key(theme, width)
	a.label = wrapped(theme.Label, f.xLabel(), width, 2)
	a.foot = f.caption(theme, width)
	a.place()
	if a.cut() {
		a.Notes = append(slices.Clone(f.Notes), "arrow: extends beyond the axis")
		a.foot = a.caption(theme, width)
		a.place()
	}
	return a
}

// lineHigh is the line height as a multiple of the font size.
const lineHigh = 1.3

// place tiles the space between the legend and the x label with panels. It reserves the
// same label height in each panel, so that the axes line up.
func (a *arrangement) place() {
	left := a.area
	left.Max.Y = a.keyTop() - a.key.height() - 8*a.theme.scale
	left.Min.Y += a.foot.height(a.theme) + 10*a.theme.scale + a.theme.Label.Font.Size*1.4*vg.Length(len(a.label))
	a.tiles, a.labels = a.Figure.tiles(left, a.theme), 0
	for i, tile := range a.tiles {
		a.labels = max(a.labels, len(a.Panels[i].label(tile, a.theme)))
	}
}

// keyTop returns the y coordinate of the top of the legend.
func (a *arrangement) keyTop() vg.Length {
	y := a.area.Max.Y - lineHigh*a.theme.Title.Font.Size*vg.Length(len(a.title))
	if len(a.said) > 0 {
		y -= 2 + lineHigh*a.theme.Subtitle.Font.Size*vg.Length(len(a.said))
	}
	return y - 10*a.theme.scale
}

// draw draws the figure, and returns the panels' plot areas.
func (a *arrangement) draw() []vg.Rectangle {
	theme, area := a.theme, a.area
	y := theme.lines(area, area.Max.Y, theme.Title, a.title)
	theme.lines(area, y-2, theme.Subtitle, a.said)
	looks := theme.palette.looks(a.Series)
	a.key.draw(area, a.keyTop(), theme, looks, a.keys())
	a.foot.draw(area, theme)
	for i, line := range a.label {
		up := a.foot.height(theme) + 10*theme.scale + theme.Label.Font.Size*1.4*vg.Length(len(a.label)-1-i)
		theme.text(area, theme.Label, (area.Min.X+area.Max.X)/2, area.Min.Y+up, draw.XCenter, draw.YBottom, line)
	}
	ticks := a.ticksWidths()
	data := make([]vg.Rectangle, len(a.tiles))
	for i, tile := range a.tiles {
		of := looks
		if p := a.Panels[i]; p.series != nil {
			of = chosen(looks, p.series)
		}
		data[i] = a.Panels[i].draw(tile, theme, of, a.labels, ticks[i])
	}
	return data
}

// grown returns the theme with enough height for the figure's panels, unless the size was
// set explicitly. If [Theme.Grows] is set, the theme always grows to a comfortable height.
// Other themes grow only if the panels would be illegible.
func (f Figure) grown(theme Theme) Theme {
	for range 3 { // iterate, because the layout around the panels depends on the height
		if theme.sized {
			return theme
		}
		a := f.arranged(draw.Canvas{Rectangle: vg.Rectangle{Max: vg.Point{X: theme.Width, Y: theme.Height}}}, theme)
		least, rows := a.lowest()
		if !theme.Grows && least >= leastHeight*theme.scale {
			return theme
		}
		theme.Height += max(((70+110/rows)*theme.scale-least)*rows, 0)
	}
	return theme
}

// lowest returns the height of the shortest plot area, and the number of panel rows.
func (a *arrangement) lowest() (height, rows vg.Length) {
	height = vg.Length(math.Inf(1))
	tops := map[vg.Length]bool{}
	for i, tile := range a.tiles {
		bottom, top, _ := a.Panels[i].frame(tile, a.theme, a.labels)
		height, tops[tile.Min.Y] = min(height, top-bottom), true
	}
	return height, vg.Length(len(tops))
}

// cut reports whether any value or interval is clipped by an axis.
func (a *arrangement) cut() bool {
	for i, p := range a.Panels {
		_, _, y := p.frame(a.tiles[i], a.theme, a.labels)
		if p.beyond(y) {
			return true
		}
	}
	return false
}

// ticksWidths returns the width to reserve for y tick labels in each tile. Tiles in one column
// get the same width, so that their axes line up.
func (a *arrangement) ticksWidths() []vg.Length {
	widest := map[[2]vg.Length]vg.Length{} // by the tile's left and right edges
	for i, tile := range a.tiles {
		sides := [2]vg.Length{tile.Min.X, tile.Max.X}
		widest[sides] = max(widest[sides], a.Panels[i].ticksWidth(tile, a.theme, a.labels))
	}
	widths := make([]vg.Length, len(a.tiles))
	for i, tile := range a.tiles {
		widths[i] = widest[[2]vg.Length{tile.Min.X, tile.Max.X}]
	}
	return widths
}

// keys returns the mark that draws the legend's symbols.
func (f Figure) keys() Mark {
	p := f.Panels[0]
	for _, m := range p.Marks {
		if _, bars := m.(Bars); bars && p.pointed() {
			return Points{}
		}
		if _, ofSeries := m.(interface{ has(series int) bool }); ofSeries {
			return m
		}
	}
	return Points{}
}

// caption holds the lines at the bottom of a figure, and their styles.
type caption struct {
	lines  []string
	styles []draw.TextStyle
}

// caption lays out the notes, warnings, missing data and caption.
func (f Figure) caption(theme Theme, width vg.Length) caption {
	var c caption
	add := func(style draw.TextStyle, prefix string, texts []string) {
		for _, text := range texts {
			for _, line := range wrapped(style, prefix+text, width, 4) {
				c.lines, c.styles = append(c.lines, line), append(c.styles, style)
			}
		}
	}
	add(theme.Caption, "", f.Notes)
	add(theme.Warning, "! ", f.Warnings)
	add(theme.Caption, "", f.Missing)
	add(theme.Caption, "", f.Caption)
	share := vg.Length(mostCaption)
	if theme.Grows {
		share = mostGrown
	}
	if most := int(theme.least * share / c.line(theme)); len(c.lines) > most {
		left := len(c.lines) - most + 1
		c.lines, c.styles = append(c.lines[:most-1], moreLines(left)), append(c.styles[:most-1], theme.Caption)
	}
	return c
}

// line returns the height of a caption line.
func (c caption) line(theme Theme) vg.Length { return theme.Caption.Font.Size * 1.35 }

func (c caption) height(theme Theme) vg.Length { return c.line(theme) * vg.Length(len(c.lines)) }

// draw draws the lines at the bottom of an area.
func (c caption) draw(area draw.Canvas, theme Theme) {
	y := area.Min.Y + c.height(theme)
	for i, line := range c.lines {
		theme.text(area, c.styles[i], area.Min.X, y, draw.XLeft, draw.YTop, line)
		y -= c.line(theme)
	}
}

// tiles divides an area among the panels.
func (f Figure) tiles(area draw.Canvas, theme Theme) []draw.Canvas {
	columns := f.columns(area.Size(), theme)
	rows := (len(f.Panels) + columns - 1) / columns
	gap := theme.Gap
	if !theme.Grows {
		gap = min(gap, area.Size().Y/vg.Length(6*rows))
	}
	height := (area.Size().Y - gap*vg.Length(rows-1)) / vg.Length(rows)
	var out []draw.Canvas
	top := area.Max.Y
	for row := range slices.Chunk(f.Panels, columns) {
		shares := vg.Length(columns - len(row)) // units of width in this row, starting with the empty columns
		for _, p := range row {
			shares += p.share()
		}
		width := (area.Size().X - theme.Gap*vg.Length(columns-1)) / shares
		left := area.Min.X
		for _, p := range row {
			right := left + width*p.share()
			out = append(out, draw.Canvas{Canvas: area.Canvas, Rectangle: vg.Rectangle{
				Min: vg.Point{X: left, Y: top - height}, Max: vg.Point{X: right, Y: top},
			}})
			left = right + theme.Gap
		}
		top -= height + gap
	}
	return out
}

// leastColumn is the plot area width below which panels wrap to a new row, in points at Slide
// scale.
const leastColumn = 120

// columns chooses the number of panels per row. It maximizes the shorter side of the plot
// areas. If the chart can grow, it instead fills the row with as many panels as remain
// wide enough. It never adds a column that would break a word in an x label.
func (f Figure) columns(size vg.Point, theme Theme) int {
	if f.Columns > 0 {
		return f.Columns
	}
	best, greatest := 1, vg.Length(-1)
	for columns := 1; columns <= len(f.Panels); columns++ {
		rows := (len(f.Panels) + columns - 1) / columns
		width := (size.X-theme.Gap*vg.Length(columns-1))/vg.Length(columns) - theme.Label.Font.Size*4
		if columns > 1 && (width <= 0 || narrow(f.Panels, theme, width)) {
			break
		}
		if theme.Grows {
			if width >= leastColumn*theme.scale && columns == (len(f.Panels)+rows-1)/rows {
				best = columns
			}
			continue
		}
		height := (size.Y-theme.Gap*vg.Length(rows-1))/vg.Length(rows) - theme.Label.Font.Size*4
		if side := min(width, height*1.5); side > greatest {
			best, greatest = columns, side
		}
	}
	return best
}

func (p Panel) share() vg.Length {
	if p.Wide {
		return 2
	}
	return 1
}
