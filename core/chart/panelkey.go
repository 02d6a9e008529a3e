package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// panelKey is the layout of [Points.Key].
type panelKey struct {
	points  Points
	style   draw.TextStyle
	size    vg.Length // of the font before it shrinks to fit
	columns int
}

// keyedPoints returns the panel's points if they have a legend of their own.
func (p Panel) keyedPoints() Points {
	for _, m := range p.Marks {
		points, _ := m.(Points)
		if points.Key != nil {
			return points
		}
	}
	return Points{}
}

func (p Panel) lacksKey() bool { return p.keyedPoints().Key == nil }

func (p Panel) hasCurves() bool {
	return slices.ContainsFunc(p.Marks, func(m Mark) bool {
		_, curves := m.(Curves)
		return curves
	})
}

// key lays out the panel's own legend. Many entries take two columns, if they stay legible.
func (p Panel) key(theme Theme, width vg.Length) panelKey {
	const mostRows, leastScale = 3, 0.7
	k := panelKey{points: p.keyedPoints(), style: theme.Value, columns: 1}
	if p.hasCurves() { // curves have no labels, so their key states the results
		k.style = sized(theme.Label, 1.15)
	}
	k.size = k.style.Font.Size
	widest := vg.Length(1)
	for _, text := range k.points.Key {
		widest = max(widest, k.style.Width(written(k.style, text)))
	}
	scaleFor := func(columns int) vg.Length { return min(1, (width/vg.Length(columns)-keyWidth-2*keyGap)/widest) }
	if len(k.points.Key) > mostRows && scaleFor(2) >= leastScale {
		k.columns = 2
	}
	k.style = sized(k.style, max(scaleFor(k.columns), leastScale))
	return k
}

func (k panelKey) rows() int { return (len(k.points.Key) + k.columns - 1) / k.columns }

// height includes a gap below the entries. It does not depend on their font, so that panels line up.
func (k panelKey) height() vg.Length {
	if k.rows() == 0 {
		return 0
	}
	return k.size * (lineHigh*vg.Length(k.rows()) + 0.5)
}

func (k panelKey) draw(c draw.Canvas, top vg.Length, theme Theme, looks []look) {
	width := c.Size().X / vg.Length(k.columns)
	for i, text := range k.points.Key {
		x := c.Min.X + width*vg.Length(i/k.rows())
		y := top - k.size*lineHigh*(vg.Length(i%k.rows())+0.5)
		k.points.key(c, theme, looks[i], x, y, keyWidth)
		text = elided(k.style, text, width-keyWidth-keyGap)
		theme.text(c, k.style, x+keyWidth+keyGap, y+k.style.Font.Size*centre, draw.XLeft, draw.YCenter, text)
	}
}
