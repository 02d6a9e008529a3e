package chart

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/core/stats"
)

// Boxes is a box plot, indexed by series and then by x position. A box spans the first to the
// third quartile, with a line at the median, whiskers, and outliers as points.
type Boxes struct{ Boxes [][]Box }

// Box is one box of a box plot. It is not drawn if N is 0.
type Box struct {
	Low, Q1, Median, Q3, High float64 // whiskers and quartiles
	Outside                   []float64
	Beside                    []float64 // individual values, drawn as points next to the box
	N                         int       // number of values
}

func (b Boxes) span() span {
	s := nothing
	for _, series := range b.Boxes {
		for _, box := range series {
			if box.N == 0 {
				continue
			}
			s = s.with(box.Low, box.Q1, box.Q3).with(box.Q1, box.Q3, box.High)
			for _, x := range box.Outside {
				s = s.with(x, x, x)
			}
		}
	}
	return s
}

func (Boxes) layer() layer { return over }

func (b Boxes) only(series []int) Mark { return Boxes{chosen(b.Boxes, series)} }

func (b Boxes) has(series int) bool {
	for _, box := range b.Boxes[series] {
		if box.N > 0 {
			return true
		}
	}
	return false
}

func (b Boxes) draw(a area) {
	width, begin := a.barred()
	for i, look := range a.looks {
		a.begin(look)
		for j, box := range b.Boxes[i] {
			if box.N == 0 {
				continue
			}
			x := a.at(j) + begin + width*(vg.Length(i)+0.5)
			if len(box.Beside) == 0 {
				a.box(look, box, x, width*0.36)
				a.value(vg.Point{X: x, Y: a.height(box.Median)}, look, j, box.said(a.unit))
				continue
			}
			a.box(look, box, x-width*0.13, width*0.24)
			a.value(vg.Point{X: x - width*0.13, Y: a.height(box.Median)}, look, j, box.said(a.unit))
			radius := max(min(width*0.1, 2.6*a.theme.scale), 1)
			for _, value := range box.Beside {
				at := vg.Point{X: x + width*0.28, Y: a.height(value)}
				if direction, outside := a.off(value); outside {
					a.arrow(draw.LineStyle{Color: look.color}, at.X, at.Y, radius, direction)
					continue
				}
				a.DrawGlyphNoClip(draw.GlyphStyle{Color: look.color, Radius: radius, Shape: draw.RingGlyph{}}, at)
			}
		}
	}
	a.end()
}

func (a area) box(look look, box Box, x, half vg.Length) {
	line := draw.LineStyle{Color: look.color, Width: min(1.3, max(half/3, 0.6))}
	bottom, middle, top := a.height(box.Q1), a.height(box.Median), a.height(box.Q3)
	a.whisker(line, stats.Estimate{Low: box.Low, High: box.High}, x, half/2)
	fill(a.Canvas, vg.Rectangle{Min: vg.Point{X: x - half, Y: bottom}, Max: vg.Point{X: x + half, Y: top}}, look.color)
	median := draw.LineStyle{Color: a.theme.Background, Width: 2}
	if top-bottom < 3*median.Width { // a background-coloured median line would hide a box this thin
		median.Color = look.color
	}
	if _, outside := a.off(box.Median); !outside {
		a.StrokeLine2(median, x-half, middle, x+half, middle)
	}
	for _, value := range box.Outside {
		if direction, outside := a.off(value); outside {
			a.arrow(line, x, a.height(value), half/2, direction)
			continue
		}
		look.point(a.Canvas, a.theme.Background, vg.Point{X: x, Y: a.height(value)}, min(half/2, 1.8))
	}
}

func (Boxes) key(c draw.Canvas, theme Theme, look look, x, y, width vg.Length) {
	Bars{}.key(c, theme, look, x, y, width)
}
