package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Parity is the line at 1× in a panel of ratios, with a label for each side of it. The panel's y axis
// then counts factors in both directions, so that 0.5 reads 2×. It belongs to no series.
type Parity struct{ Above, Below string }

func (Parity) span() span { return nothing }

func (Parity) layer() layer { return standing }

func (p Parity) only([]int) Mark { return p }

func (Parity) draw(a area) {
	if _, outside := a.off(1); !outside {
		a.StrokeLine2(draw.LineStyle{Color: a.theme.Axis, Width: 1.5}, a.Min.X, a.height(1), a.Max.X, a.height(1))
	}
}

// drawLabels omits the label of a side that the axis hardly covers.
func (p Parity) drawLabels(a area) {
	if _, outside := a.off(1); outside {
		return
	}
	y := a.height(1)
	free := a.placer()
	if a.crowded { // it is better to cross a rule than a line
		free.lines = slices.DeleteFunc(free.lines, segment.isVertical)
	}
	line := a.theme.Value.Font.Size * 1.1
	if y+line <= a.Max.Y {
		labelSide(a, free, p.Above, y, 1)
	}
	if y-line >= a.Min.Y {
		labelSide(a, free, p.Below, y, -1)
	}
}

// labelSide draws a label above or below the height y, as far to the left as the lines allow.
func labelSide(a area, free *placer, label string, y, direction vg.Length) {
	style := a.theme.tick()
	size := vg.Point{X: style.Width(written(style, label)), Y: style.Font.Size}
	onSide := func(centre vg.Point) bool { return (centre.Y-y)*direction > 0.6*size.Y }
	first := vg.Point{X: a.Min.X + 4 + size.X/2, Y: y + direction*0.7*size.Y}
	corner := vg.Point{X: a.Min.X + 4, Y: a.Min.Y + 1} // the panel's edge is the last resort
	if direction > 0 {
		corner.Y = a.Max.Y - size.Y/2
	}
	for wanted := first; wanted.X < a.Max.X; wanted.X += a.Size().X / 4 {
		box, found := free.place(size, wanted, onSide)
		if found {
			corner = box.Min
			break
		}
	}
	writeLines(a.Canvas, style, corner.X, corner.Y+size.Y+2, draw.XLeft, label)
}

func (p Panel) hasParity() bool {
	return slices.ContainsFunc(p.Marks, func(m Mark) bool {
		_, is := m.(Parity)
		return is
	})
}

// roundFactors holds the possible ticks of a scale of factors, the roundest first.
var roundFactors = []float64{1000, 100, 10, 2, 5, 1.5, 3, 20, 50, 1.2, 1.1}

// parityScale returns a scale that covers 1× and a range, with room for the label of each side that the
// range reaches.
func parityScale(low, high float64, log bool, ticks int) scale {
	const leastReach, labelShare, margin = 0.1, 0.4, 0.08 // of logarithms
	up, down := max(math.Log(high), 0), max(-math.Log(low), 0)
	least := max(leastReach, labelShare*up, labelShare*down)
	if up > 0 || down == 0 {
		up = max(up, least)
	}
	if down > 0 {
		down = max(down, least)
	}
	pad := margin * (up + down)
	s := scale{low: math.Exp(-down - pad), high: math.Exp(up + pad), log: log}
	s.ticks = []float64{1}
	for _, factor := range roundFactors {
		for _, at := range []float64{factor, 1 / factor} {
			crowds := func(other float64) bool { return math.Abs(s.share(at)-s.share(other)) < 0.5/float64(ticks) }
			if at >= s.low && at <= s.high && !slices.ContainsFunc(s.ticks, crowds) {
				s.ticks = append(s.ticks, at)
			}
		}
	}
	slices.Sort(s.ticks)
	return s
}
