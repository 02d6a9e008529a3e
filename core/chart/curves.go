package chart

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Curves draws a line without markers for each series on a numeric x axis, such as a
// metric over the course of a run. A Y value of NaN leaves a gap. If Stepped is set, each
// value holds until the next, as in a CDF. Set Thin for secondary curves of the same
// series.
type Curves struct {
	Series  [][]Point
	Stepped bool
	Thin    bool
	// Apart draws each curve thinner than the one before, so that equal curves do not hide each other.
	Apart bool
}

func (c Curves) span() span {
	s := nothing
	for _, points := range c.Series {
		for _, at := range points {
			if !math.IsNaN(at.Y) {
				s = s.with(at.Y, at.Y, at.Y)
			}
		}
	}
	return s
}

func (Curves) layer() layer { return over }

func (c Curves) only(series []int) Mark {
	c.Series = chosen(c.Series, series)
	return c
}

func (c Curves) has(series int) bool { return len(c.Series[series]) > 0 }

func (c Curves) draw(a area) {
	const fewCurves = 4
	width := 1.6 * a.theme.scale
	if c.Thin {
		width /= 2
	} else if !a.of.lacksKey() && len(a.looks) <= fewCurves { // the key states the results of these curves
		width *= 1.7
	}
	for i, look := range a.looks {
		width := c.widthOf(i, width)
		a.begin(look)
		out := leaving{area: a, style: draw.LineStyle{Color: look.color}}
		var line []vg.Point
		for _, p := range c.Series[i] {
			if math.IsNaN(p.Y) {
				a.curve(look, width, line)
				line = nil
				continue
			}
			at := vg.Point{X: a.x(p.X), Y: a.beyond(p.Y)}
			out.add(at.X, p.Y)
			if n := len(line); c.Stepped && n > 0 {
				line = append(line, vg.Point{X: at.X, Y: line[n-1].Y})
			}
			line = append(line, at)
		}
		a.curve(look, width, line)
		out.end()
	}
	a.end()
}

// widthOf returns the width of a series' line.
func (c Curves) widthOf(series int, usual vg.Length) vg.Length {
	const first, last = 1.4, 0.8
	if !c.Apart || len(c.Series) == 1 {
		return usual
	}
	return usual * (first - (first-last)*vg.Length(series)/vg.Length(len(c.Series)-1))
}

// curve draws one unbroken part of a series' curve.
func (a area) curve(look look, width vg.Length, line []vg.Point) {
	if len(line) == 1 { // an isolated point between two gaps
		if a.Contains(line[0]) {
			look.point(a.Canvas, a.theme.Background, line[0], 1.5)
		}
		return
	}
	a.stroke(lineOf(look, width), line)
}

func (Curves) key(c draw.Canvas, theme Theme, look look, x, y, width vg.Length) {
	c.StrokeLine2(lineOf(look, lineWidth*theme.scale), x, y, x+width, y)
}
