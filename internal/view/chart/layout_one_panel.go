package chart

import (
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

const (
	tickEvery = 50 // the least distance between y ticks that a scale aims at
	maxTicks  = 5
	gridWidth = 1.2
	tickGap   = 10 // between a plot area and its x ticks
)

// wrap breaks a panel's texts into lines, and sets the heights that they need.
func (t *tile) wrap(theme Theme, spacious bool) {
	t.headings = wrapped(theme.Panel, t.heading(), t.right-t.left, maxTextLines)
	for _, text := range t.Findings {
		t.findings = append(t.findings, wrapped(theme.Value, text, t.right-t.left, maxTextLines)...)
	}
	t.headroom = t.Panel.headroom(theme, t.plotWidth())
	clearance := vg.Length(labelGap) // for the top tick
	if spacious {
		clearance = 28
	}
	t.above = heightOf(theme.Panel, t.headings) + heightOf(theme.Value, t.findings)
	if t.headroom > 0 && t.eventsClearHeading(theme) {
		t.above = max(t.above+clearance, t.headroom)
	} else {
		t.above += max(t.headroom+4, clearance)
	}
	switch {
	case t.X == nil:
		t.categories = layOutCategories(theme, t.Groups, t.plotWidth())
		t.below = tickGap + t.categories.height
	case !t.bare:
		t.below = tickGap + pitch(theme.Label)
	}
	if t.xLabel != nil {
		t.below += 4 + heightOf(theme.Subtitle, t.xLabel)
	}
	for _, name := range t.Rows {
		t.min = max(t.min, heightOf(theme.Value, t.tickLines(theme, name))*vg.Length(len(t.Rows)))
	}
}

// headingWidth includes the findings.
func (t tile) headingWidth(theme Theme) vg.Length {
	return max(widest(theme.Panel, t.headings...), widest(theme.Value, t.findings...))
}

// eventsClearHeading reports whether the names of all events are to the right of the heading.
func (t tile) eventsClearHeading(theme Theme) bool {
	end := t.headingWidth(theme) - t.ticks + 2*labelGap
	heads := t.heads(theme, 0, t.plotWidth(), t.X.placing(0, t.plotWidth()))
	return !slices.ContainsFunc(heads, func(h head) bool { return h.left < end })
}

func (t tile) tickLines(theme Theme, name string) []string {
	return wrapped(theme.Value, name, t.ticks-labelGap+2, maxTextLines)
}

// overhang returns how far the end labels may reach above the plot area.
func (t tile) overhang(theme Theme) vg.Length {
	if t.headingWidth(theme) > t.ticks+t.plotWidth() {
		return labelGap
	}
	return max(t.above-t.gap-labelGap, labelGap)
}

// draw draws a panel in and around its plot area.
func (t tile) draw(c draw.Canvas, theme Theme) area {
	a := area{Canvas: c, theme: theme, unit: t.Y.Unit, looks: t.looks, of: t.Panel, headroom: t.headroom}
	a.y = t.scale(min(int(c.Size().Y/tickEvery)+1, maxTicks))
	left, right := c.Min.X-t.ticks, c.Max.X+t.aside
	top := writeLines(c, theme.Panel, left, c.Max.Y+t.above-t.gap, draw.XLeft, t.headings...)
	writeLines(c, theme.Value, left, top, draw.XLeft, t.findings...)
	if t.X == nil {
		t.categories.draw(&a)
	} else {
		t.X.attach(&a)
	}
	if t.X != nil && !t.bare {
		t.X.drawTicks(a, left, right)
	}
	half := widest(theme.Subtitle, t.xLabel...) / 2
	middle := max(min(c.Center().X, right-half), left+half)
	writeLines(c, theme.Subtitle, middle, c.Min.Y-t.below+heightOf(theme.Subtitle, t.xLabel), draw.XCenter, t.xLabel...)
	t.marks(a, backdrop)
	t.drawGrid(a)
	t.marks(a, standing)
	if t.X != nil {
		t.head(a)
	}
	t.marks(a, over)
	t.drawLabels(a)
	return a
}

// drawLabels comes last, because these labels avoid everything else.
func (t tile) drawLabels(a area) {
	for _, m := range t.Marks {
		labelled, is := m.(interface{ drawLabels(area) })
		if is {
			labelled.drawLabels(a)
		}
	}
}

func (t tile) drawGrid(a area) {
	style := a.theme.tick()
	if len(t.Rows) > 0 {
		style = a.theme.Value
	}
	for _, at := range a.y.spaced(a.Size().Y, pitch(style)-1) {
		line := draw.LineStyle{Color: a.theme.Grid, Width: gridWidth}
		if at == 0 && a.y.low < 0 && len(t.Rows) == 0 {
			line.Color = a.theme.Axis
		}
		y := a.height(at)
		a.StrokeLine2(line, a.Min.X, y, a.Max.X, y)
		lines := t.tickLines(a.theme, t.tick(a.y, at))
		writeLines(a.Canvas, style, a.Min.X-labelGap+2, y+heightOf(style, lines)/2, draw.XRight, lines...)
	}
}

// categories are the labels of a categorical x axis.
type categories struct {
	names  [][]string // the lines of each; nil if it is skipped
	style  draw.TextStyle
	height vg.Length
	broken bool // a word is wider than its slot
}

// layOutCategories wraps the names. Of a long sequence, it labels as many as fit.
func layOutCategories(theme Theme, names []string, width vg.Length) categories {
	const few = 8
	c := categories{style: theme.Label, names: make([][]string, len(names))}
	slot := max(width, narrowestPlot) / vg.Length(max(len(names), 1))
	if longestWord(c.style, names...)+betweenX > slot {
		c.style = theme.Value
	}
	step := int((longestWord(c.style, names...)+betweenX)/slot) + 1
	if len(names) <= few {
		c.broken = step > 1
		step = 1
	}
	step = min(step, len(names)/2+1)
	for i := step / 2; i < len(names)-step/2; i += step {
		c.names[i] = wrapped(c.style, names[i], slot*vg.Length(step)-betweenX, maxTextLines)
		c.height = max(c.height, heightOf(c.style, c.names[i]))
	}
	return c
}

// longestWord returns the width of the widest piece between the places at which [wrapped] likes to break a text.
func longestWord(style draw.TextStyle, texts ...string) vg.Length {
	return widest(style, strings.Fields(wordBreaks.Replace(strings.Join(texts, " ")))...)
}

var wordBreaks = strings.NewReplacer("-", "- ", "/", "/ ")

// draw draws the labels, and sets the area's x mapping.
func (c categories) draw(a *area) {
	a.slot = a.Size().X / vg.Length(max(len(c.names), 1))
	a.at = func(place int) vg.Length { return a.Min.X + a.slot*(vg.Length(place)+0.5) }
	for i, lines := range c.names {
		writeLines(a.Canvas, c.style, a.at(i), a.Min.Y-tickGap, draw.XCenter, lines...)
	}
}
