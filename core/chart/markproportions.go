package chart

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Proportions draws a thin line through the origin for each series, with the given slope, to
// show ideal linear scaling. A slope of 0 draws nothing. It needs a numeric x axis and does not
// affect the axis ranges.
type Proportions []float64

func (Proportions) span() span { return nothing }

func (Proportions) layer() layer { return backdrop }

func (p Proportions) only(series []int) Mark { return Proportions(chosen(p, series)) }

func (p Proportions) draw(a area) {
	const steps = 60 // the line is curved if only one axis is logarithmic
	for i, look := range a.looks {
		if p[i] == 0 {
			continue
		}
		a.begin(look)
		var line []vg.Point
		for n := range steps + 1 {
			x := a.across.low + (a.across.high-a.across.low)*float64(n)/steps
			line = append(line, vg.Point{X: a.x(x), Y: a.beyond(p[i] * x)})
		}
		a.stroke(draw.LineStyle{Color: look.color, Width: 1.3, Dashes: []vg.Length{3, 5}}, line)
	}
	a.end()
}
