package chart

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// mostLegend is the fraction of a chart's base height that the legend may take.
const mostLegend = 0.2

// arrangement is the computed layout of a figure.
type arrangement struct {
	Figure
	theme  Theme
	area   draw.Canvas // within the margins
	title  []string
	found  []string // the lines of the findings
	said   []string // the subtitle's lines
	key    key
	label  []string // the lines of the shared x label
	foot   footer
	tiles  []draw.Canvas
	ends   vg.Length // the width of the series names at the ends of lines; 0 if there are none
	labels int       // the largest number of lines in any panel's y label

	endLabels  endLabels
	foundStyle draw.TextStyle
}

// arranged lays out a figure from top to bottom.
func (f Figure) arranged(c draw.Canvas, theme Theme) arrangement {
	area := draw.Crop(c, theme.Margin, -theme.Margin, theme.Margin*0.8, -theme.Margin*0.9)
	width := area.Size().X
	f = f.multiplied(theme, width).withoutEmptyPanels()
	theme.wideBars = len(f.SlideFooter) > 0
	if theme.wideBars && theme.shrinks {
		f = f.withOneLineBelowTitle(theme, width)
	}
	a := arrangement{Figure: f, theme: theme, area: area}
	a.theme.Title, a.title = fittedTitle(theme.Title, f.Title, width)
	if f.ListFindings {
		a.foundStyle = theme.Label
		a.foundStyle.Font.Size = theme.Title.Font.Size * 0.64
		for _, finding := range f.Findings {
			a.found = append(a.found, wrapped(a.foundStyle, finding, width, 2)...)
		}
	} else if len(f.Findings) > 0 {
		a.foundStyle, a.found = fitted(findingStyle(theme), strings.Join(f.Findings, " "), width)
	}
	a.theme.Subtitle, a.said = fitted(theme.Subtitle, f.Subtitle, width)
	a.key = heading{}
	if slices.ContainsFunc(f.Panels, Panel.lacksKey) {
		a.key = f.key(theme, width)
	}
	a.label = wrapped(theme.Label, f.xLabel(), width, 2)
	a.foot = f.footer(theme, width)
	a.place()
	if a.cut() {
		a.Notes = append([]string{"arrow: extends beyond the axis"}, f.Notes...)
		a.foot = a.footer(theme, width)
		a.place()
	}
	if direct, ok := a.direct(); ok {
		return direct
	}
	return a
}

func findingStyle(theme Theme) draw.TextStyle {
	style := theme.Label
	style.Font.Size = theme.Title.Font.Size * 0.78
	return style
}

// lineHigh is the line height as a multiple of the font size.
const lineHigh = 1.3

// place tiles the space between the legend and the x label with panels. It reserves the
// same label height in each panel, so that the axes line up.
func (a *arrangement) place() {
	left := a.area
	left.Max.Y = a.keyTop() - a.key.height() - 8*a.theme.scale
	left.Min.Y += a.foot.height(a.theme) + 10*a.theme.scale + a.theme.Label.Font.Size*1.4*vg.Length(len(a.label))
	left.Max.X -= a.ends
	a.tiles, a.labels = a.Figure.tiles(left, a.theme), 0
	for i := range a.tiles {
		a.tiles[i].Max.X -= a.endLabels.width
	}
	a.fitTitles()
	a.levelHeads()
	for i, tile := range a.tiles {
		a.labels = max(a.labels, len(a.Panels[i].label(tile, a.theme)))
	}
}

// fitTitles shrinks the panel titles if that lets them all fit on one line, or else on two.
func (a *arrangement) fitTitles() {
	full := a.theme.restyled(a.theme.scale).Panel
	for _, try := range fits {
		a.theme.Panel = sized(full, try.scale)
		most := 0
		for i, tile := range a.tiles {
			most = max(most, len(a.Panels[i].title(tile, a.theme)))
		}
		if most <= try.lines {
			return
		}
	}
}

// keyTop returns the y coordinate of the top of the legend.
func (a *arrangement) keyTop() vg.Length {
	y := a.area.Max.Y - lineHigh*a.theme.Title.Font.Size*vg.Length(len(a.title)) - a.foundHeight()
	if len(a.said) > 0 {
		y -= 2 + lineHigh*a.theme.Subtitle.Font.Size*vg.Length(len(a.said))
	}
	return y - 10*a.theme.scale - a.headingHeight()
}

// headingHeight returns the height of the heading above the legend, with a gap below it.
func (a *arrangement) headingHeight() vg.Length {
	if a.heading == "" {
		return 0
	}
	return 26 * a.theme.scale
}

// foundHeight returns the height of the findings, with a gap below them.
func (a *arrangement) foundHeight() vg.Length {
	return a.foundStyle.Font.Size * (lineHigh*vg.Length(len(a.found)) + 0.2)
}

// draw draws the figure, and returns the panels' plot areas.
func (a *arrangement) draw() []vg.Rectangle {
	theme, area := a.theme, a.area
	y := theme.lines(area, area.Max.Y, theme.Title, a.title)
	theme.lines(area, y, a.foundStyle, a.found)
	theme.lines(area, y-a.foundHeight()-2, theme.Subtitle, a.said)
	if a.heading != "" {
		style := sized(theme.Panel, 1.25)
		theme.lines(area, a.keyTop()+a.headingHeight(), style, wrapped(style, a.heading, area.Size().X, 1))
	}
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
		inside := a.Panels[i].draw(tile, theme, of, a.labels, ticks[i])
		if a.ends > 0 && a.last(i) {
			a.nameEnds(inside)
		}
		if a.endLabels.width > 0 {
			a.endLabels.draw(inside)
		}
		data[i] = inside.Rectangle
	}
	return data
}

// grown returns the theme with enough height for the figure's panels, unless the size was
// set explicitly. If [Theme.Grows] is set, the theme always grows to a comfortable height.
// Other themes grow only if the panels would be illegible.
func (f Figure) grown(theme Theme) Theme {
	if theme.shrinks {
		return f.shrunk(theme)
	}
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

// shrunk returns the theme with the largest fonts that leave the panels a readable height.
func (f Figure) shrunk(theme Theme) Theme {
	full := theme.scale
	for _, scale := range []vg.Length{1, 0.9, 0.8, 0.7, 0.6} {
		theme = theme.restyled(full * scale)
		a := f.arranged(draw.Canvas{Rectangle: vg.Rectangle{Max: vg.Point{X: theme.Width, Y: theme.Height}}}, theme)
		// The first reductions cost little legibility, so they are also applied to panels
		// that are readable but flat.
		if least, _ := a.lowest(); least >= 1.5*leastHeight*theme.scale || scale <= 0.8 && least >= leastHeight*theme.scale {
			break
		}
	}
	return theme
}

// lowest returns the height of the shortest plot area, and the number of panel rows.
func (a *arrangement) lowest() (height, rows vg.Length) {
	height = vg.Length(math.Inf(1))
	tops := map[vg.Length]bool{}
	for i, tile := range a.tiles {
		bottom, top, _ := a.Panels[i].frame(tile, a.theme, a.labels)
		// A panel with rows needs a line of text for each of them.
		extra := max(vg.Length(len(a.Panels[i].Rows))*a.theme.Label.Font.Size*lineHigh-leastHeight*a.theme.scale, 0)
		height, tops[tile.Min.Y] = min(height, top-bottom-extra), true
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
