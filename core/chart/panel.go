package chart

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Panel is one pair of axes and the marks plotted on them.
type Panel struct {
	Title string
	// Findings stand below the title, each on a line of its own.
	Findings []string
	XLabel   string
	YLabel   string
	Wide     bool     // twice as wide as others in its row
	Groups   []string // the categories of a categorical x axis
	X        *Axis    // a numeric x axis, used instead of Groups
	Y        Scale
	// Rows are the categories of a categorical y axis, from the bottom up. Row i is centred
	// on the y value i. If Rows is set, Y is ignored.
	Rows  []string
	Marks []Mark
	// [Figure.Pictures] keeps adjacent panels of the same Set together, and gives a panel that is
	// Alone its own picture.
	Set   string
	Alone bool

	series []int     // indexes of the figure's series in this panel; nil means all
	under  barNames  // the series names below the bars
	above  vg.Length // the least height of the labels above the frame

	findingLines int // the least number of lines for Findings
}

// entry returns the legend entry of the panel's ith series.
func (p Panel) entry(i int) int {
	if p.series == nil {
		return i
	}
	return p.series[i]
}

// seriesOf returns the series of a panel.
func (f Figure) seriesOf(p Panel) []Series {
	if p.series == nil {
		return f.Series
	}
	return chosen(f.Series, p.series)
}

// Scale configures a panel's y axis.
type Scale struct {
	Unit Unit
	Log  bool
	// Low and High give a range that the axis must cover. If both are 0, the marks
	// determine the range.
	Low, High float64
	// From and To fix the ends of the axis. If either is nil, the marks determine that
	// end.
	From, To *float64
}

// tickEvery is the preferred distance between ticks, in points at Slide scale.
const tickEvery = 34

// label returns the y label, wrapped to the panel's width.
func (p Panel) label(c draw.Canvas, theme Theme) []string {
	label := p.YLabel
	if p.Y.Log && !p.hasParity() {
		label = said(label)
	}
	return wrapped(theme.Value, label, c.Size().X, mostLines)
}

// title returns the panel's title, wrapped to the panel's width.
func (p Panel) title(c draw.Canvas, theme Theme) []string {
	return wrapped(theme.Panel, p.Title, c.Size().X, mostLines)
}

// findings returns the style and the lines of the panel's findings.
func (p Panel) findings(c draw.Canvas, theme Theme) (style draw.TextStyle, lines []string) {
	style = sized(theme.Panel, theme.Value.Font.Size/theme.Panel.Font.Size)
	for _, text := range p.Findings {
		lines = append(lines, wrapped(style, text, c.Size().X, mostLines)...)
	}
	return style, lines
}

// findingsHeight includes a gap below the findings.
func (p Panel) findingsHeight(c draw.Canvas, theme Theme) vg.Length {
	style, lines := p.findings(c, theme)
	n := max(len(lines), p.findingLines)
	return style.Font.Size * (lineHigh*vg.Length(n) + 0.4*vg.Length(min(n, 1)))
}

// valued reports whether any mark draws value labels above itself.
func (p Panel) valued() bool {
	return slices.ContainsFunc(p.Marks, func(m Mark) bool {
		switch m.(type) {
		case Bars, Differences:
			return true
		}
		return false
	})
}

// frame returns the bottom and top of the plot area, and its y scale. It leaves space
// above the area for the given number of label lines, and below the area for the x labels.
func (p Panel) frame(c draw.Canvas, theme Theme, labels int) (bottom, top vg.Length, y scale) {
	bottom, top = c.Min.Y+theme.Label.Font.Size*1.5, c.Max.Y
	top -= theme.Panel.Font.Size * lineHigh * vg.Length(len(p.title(c, theme)))
	top -= p.findingsHeight(c, theme)
	top -= p.headroom(c, theme) + p.key(theme, c.Size().X).height()
	if labels > 0 {
		top -= theme.Value.Font.Size * (2.3 + 1.3*vg.Length(labels-1))
	} else {
		top -= theme.Label.Font.Size * 0.7 // the top tick label extends above the frame
	}
	if p.valued() {
		top -= theme.Value.Font.Size * 1.2
	}
	if _, lines := p.names(c.Size().X-theme.Label.Font.Size*4, theme); lines > 1 {
		bottom += theme.Label.Font.Size * 1.2
	}
	bottom += p.under.height() + p.captionsHeight(theme)
	if p.XLabel != "" {
		bottom += theme.Label.Font.Size * 1.4
	}
	return bottom, top, p.scale(int((top - bottom) / (tickEvery * theme.scale)))
}

// ticksWidth returns the width of the y tick labels.
func (p Panel) ticksWidth(c draw.Canvas, theme Theme, labels int) vg.Length {
	_, _, y := p.frame(c, theme, labels)
	width := vg.Length(0)
	for _, tick := range y.ticks {
		width = max(width, theme.Label.Width(written(theme.Label, p.tick(y, tick)))+6)
	}
	if p.labelsRows() { // the labels state the results
		return min(width, c.Size().X*0.65)
	}
	return min(width, c.Size().X/2)
}

// tick returns the label of a y tick.
func (p Panel) tick(y scale, at float64) string {
	if len(p.Rows) > 0 {
		return p.Rows[int(at)]
	}
	if p.hasParity() && p.Y.From == nil && p.Y.To == nil {
		return Factor.round(at)
	}
	return p.Y.Unit.roundLabels(y.ticks)(at)
}

// draw draws the panel and returns its plot area. `labels` is the number of lines to
// reserve for the y label, and `ticks` is the width to reserve for tick labels.
func (p Panel) draw(c draw.Canvas, theme Theme, looks []look, labels int, ticks vg.Length) area {
	bottom, top, y := p.frame(c, theme, labels)
	above := c.Max.Y
	above = theme.lines(c, above, theme.Panel, p.title(c, theme))
	bold, findings := p.findings(c, theme)
	theme.lines(c, above, bold, findings)
	above -= p.findingsHeight(c, theme)
	legend := p.key(theme, c.Size().X)
	legend.draw(c, above, theme, looks)
	above -= legend.height()
	theme.lines(c, above, theme.Value, p.label(c, theme)) // above the axis, to avoid rotated text
	if label := p.XLabel; label != "" {
		if p.X != nil && p.X.Log {
			label = said(label)
		}
		style := narrowed(theme.Label, label, c.Size().X)
		theme.text(c, style, (c.Min.X+c.Max.X)/2, c.Min.Y, draw.XCenter, draw.YBottom, elided(style, label, c.Size().X))
	}
	left := c.Min.X + ticks
	inside := area{theme: theme, y: y, unit: p.Y.Unit, looks: looks, of: p, headroom: p.headroom(c, theme)}
	inside.Canvas = draw.Canvas{Canvas: c.Canvas, Rectangle: vg.Rectangle{Min: vg.Point{X: left, Y: bottom}, Max: vg.Point{X: c.Max.X, Y: top}}}
	if p.X != nil {
		p.X.draw(&inside)
	} else {
		p.slots(&inside, slices.ContainsFunc(p.Marks, func(m Mark) bool { return m.layer() == over }))
	}
	p.marks(inside, backdrop)
	style := theme.Label
	if len(p.Rows) > 0 { // prefer a smaller font to unlabelled rows
		style.Font.Size = min(style.Font.Size, max((top-bottom)/vg.Length(len(p.Rows))/1.21, 0.6*style.Font.Size))
	}
	for _, tick := range y.spaced(top-bottom, style.Font.Size*1.2) {
		height, name := y.at(tick, bottom, top), p.tick(y, tick)
		c.StrokeLine2(draw.LineStyle{Color: theme.Grid, Width: 0.7}, left, height, c.Max.X, height)
		style := narrowed(style, name, ticks-5)
		theme.text(c, style, left-6, height+style.Font.Size*centre, draw.XRight, draw.YCenter, elided(style, name, ticks-5))
	}
	p.marks(inside, standing)
	zero := y.at(max(y.low, 0), bottom, top)
	if len(p.Rows) > 0 {
		zero = bottom
	}
	c.StrokeLine2(draw.LineStyle{Color: theme.Axis, Width: 1}, left, zero, c.Max.X, zero)
	p.marks(inside, over)
	if p.X != nil {
		p.head(inside)
	}
	return inside
}

// marks draws the marks of a layer.
func (p Panel) marks(inside area, of layer) {
	for _, m := range p.Marks {
		if m.layer() == of {
			m.draw(inside)
		}
	}
}

func (p Panel) span() span {
	s := nothing
	for _, m := range p.Marks {
		s = s.and(m.span())
	}
	return s
}

// Align gives panels a common y range, so that their heights are comparable.
func Align(panels []Panel) {
	s := nothing
	for _, p := range panels {
		s = s.and(p.span())
	}
	for i := range panels {
		panels[i].Y.Low, panels[i].Y.High = s.within(panels[i].Y.Log)
	}
}

// Match is like [Align], but switches to logarithmic axes if a linear axis would flatten
// one panel's values, or if the values span a wide range.
func Match(panels []Panel) {
	const flat, far = 10, 100
	least, greatest, above := math.Inf(1), 0.0, math.Inf(1)
	for _, p := range panels {
		if s := p.span(); !s.empty {
			least, greatest, above = min(least, s.high), max(greatest, s.high), min(above, s.low)
		}
	}
	for i := range panels {
		panels[i].Y.Log = panels[i].Y.Log || above > 0 && greatest > 0 && (greatest/least > flat || greatest/above > far)
	}
	Align(panels)
}

// scale returns a y scale that covers every value. It also covers the intervals, except
// those that are much wider than the range of the values.
func (p Panel) scale(ticks int) scale {
	if len(p.Rows) > 0 {
		s := scale{low: -0.5, high: float64(len(p.Rows)) - 0.5}
		for i := range p.Rows {
			s.ticks = append(s.ticks, float64(i))
		}
		return s
	}
	ticks = max(ticks, 2)
	low, high := p.span().within(p.Y.Log)
	if p.Y.High > 0 {
		low, high = min(low, p.Y.Low), max(high, p.Y.High)
	}
	if p.Y.Log && !(low > 0) {
		low = 1
	}
	s := newScale(low, max(high, low), p.Y.Log, ticks)
	if p.Y.Unit == Bytes && !p.Y.Log {
		s = sizeScale(low, max(high, low), ticks)
	}
	if p.hasParity() && low > 0 {
		s = parityScale(low, high, p.Y.Log, ticks)
	}
	if p.Y.Unit == Percent && low >= -1 && s.low < -1 { // nothing can decrease by more than 100 %
		s = fixedScale(-1, s.high, p.Y.Log, ticks)
	}
	if p.Y.From == nil && p.Y.To == nil {
		return s.trimmed(high)
	}
	low, high = s.low, s.high
	if p.Y.From != nil {
		low = *p.Y.From
	}
	if p.Y.To != nil {
		high = *p.Y.To
	}
	return fixedScale(low, high, p.Y.Log, ticks)
}

// pointed reports whether bars are drawn as points because the axis does not start at zero.
func (p Panel) pointed() bool { return p.Y.Log || p.scale(5).low != 0 }

// beyond reports whether any value or interval is clipped by an axis.
func (p Panel) beyond(s scale) bool {
	span := p.span()
	for _, m := range p.Marks {
		if points, ok := m.(Points); ok && points.wide(p.X.scale()) {
			return true
		}
	}
	return span.most > s.high*(1+1e-9) || span.least < s.low-1e-9*math.Abs(s.low)
}

// mostRoom is the maximum width over which series spread out at one x position, in points.
const mostRoom = 14

// names returns the text style and number of lines for the category labels. It uses two lines if
// needed, and a smaller font if words would be broken.
func (p Panel) names(width vg.Length, theme Theme) (style draw.TextStyle, lines int) {
	for _, scale := range namesScales {
		style, lines = sized(theme.Label, scale), 1
		for _, name := range p.Groups {
			if lines = max(lines, len(wrapped(style, name, p.slot(width), 3))); lines > 2 {
				break // this size is too large, whatever the other names need
			}
		}
		if lines <= 2 && !p.broken(style, width) {
			break
		}
	}
	return style, min(lines, 2)
}

// namesScales are the font sizes to try for category labels, relative to Theme.Label.
var namesScales = [...]vg.Length{1, 0.85, 0.7}

// broken reports whether any word of a category label is wider than its slot.
func (p Panel) broken(style draw.TextStyle, width vg.Length) bool {
	return slices.ContainsFunc(p.Groups, func(name string) bool { return breaks(style, name, p.slot(width)) })
}

// breaks reports whether any word of a text is too long for a width.
func breaks(style draw.TextStyle, text string, width vg.Length) bool {
	return slices.ContainsFunc(strings.Fields(written(style, text)), func(word string) bool { return style.Width(word) > width })
}

// narrow reports whether any panel's category labels would be broken even in the smallest font.
func narrow(panels []Panel, theme Theme, width vg.Length) bool {
	smallest := sized(theme.Label, namesScales[len(namesScales)-1])
	return slices.ContainsFunc(panels, func(p Panel) bool { return p.broken(smallest, width) })
}

// slot returns the width available for one category label.
func (p Panel) slot(width vg.Length) vg.Length { return width/vg.Length(max(len(p.Groups), 1)) - 4 }

// slots divides the width among the categories and draws their labels.
func (p Panel) slots(a *area, ticked bool) {
	width := a.Size().X / vg.Length(max(len(p.Groups), 1))
	a.at = func(place int) vg.Length { return a.Min.X + width*(vg.Length(place)+0.5) }
	a.slot, a.room = width, min(mostRoom, width/5)
	p.under.draw(*a)
	style, most := p.names(a.Size().X, a.theme)
	top := a.Min.Y - 5 - p.under.height() - p.captionsHeight(a.theme)
	for i, name := range p.Groups {
		for row, line := range wrapped(style, name, p.slot(a.Size().X), most) {
			a.theme.text(a.Canvas, style, a.at(i), top-vg.Length(row)*style.Font.Size*1.2, draw.XCenter, draw.YTop, line)
		}
		if ticked && p.under.names == nil {
			a.StrokeLine2(draw.LineStyle{Color: a.theme.Axis, Width: 1}, a.at(i), a.Min.Y, a.at(i), a.Min.Y-3)
		}
	}
}
