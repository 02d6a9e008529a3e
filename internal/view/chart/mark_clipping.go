package chart

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// Marks that extend beyond a panel's frame are clipped and end in an arrow.

// off reports whether a value lies outside the y axis, and in which direction.
func (a area) off(value float64) (direction vg.Length, outside bool) {
	switch {
	case value > a.y.high*(1+1e-9):
		return 1, true
	case value < a.y.low-1e-9*math.Abs(a.y.low) && !(value == 0 && a.y.low == 0):
		return -1, true
	}
	return 0, false
}

// arrow draws an arrow that points up or down from the frame's edge.
func (a area) arrow(style draw.LineStyle, x, y, half, direction vg.Length) {
	half = min(max(half, 5), 7)
	a.FillPolygon(style.Color, []vg.Point{{X: x - half, Y: y}, {X: x + half, Y: y}, {X: x, Y: y + direction*half*1.5}})
}

// aside draws an arrow that points left or right from the frame's edge.
func (a area) aside(style draw.LineStyle, x, y, half, direction vg.Length) {
	half = min(max(half, 5), 7)
	a.FillPolygon(style.Color, []vg.Point{{X: x, Y: y - half}, {X: x, Y: y + half}, {X: x + direction*half*1.5, Y: y}})
}

// whisker draws a vertical error bar.
func (a area) whisker(style draw.LineStyle, e stats.Estimate, x, half vg.Length) {
	low, high := a.height(e.Low), a.height(e.High)
	a.StrokeLine2(style, x, low, x, high)
	for _, end := range []struct {
		value float64
		y     vg.Length
	}{{e.Low, low}, {e.High, high}} {
		if direction, outside := a.off(end.value); outside {
			a.arrow(style, x, end.y, half, direction)
		} else {
			a.StrokeLine2(style, x-half, end.y, x+half, end.y)
		}
	}
}

// acrossAt draws a horizontal error bar.
func (a area) acrossAt(style draw.LineStyle, e stats.Estimate, y vg.Length) {
	low, high := a.x(e.Low), a.x(e.High)
	a.StrokeLine2(style, low, y, high, y)
	if e.High > a.across.high {
		a.aside(style, high, y, 2.5, 1)
	}
	if e.Low < a.across.low {
		a.aside(style, low, y, 2.5, -1)
	}
}

// beyond returns a value's y coordinate without clamping it to the frame.
func (a area) beyond(value float64) vg.Length {
	return a.Min.Y + vg.Length(a.y.share(value))*a.Size().Y
}

// stroke draws the parts of a line that lie within the frame.
func (a area) stroke(style draw.LineStyle, line []vg.Point) {
	a.StrokeLines(style, a.ClipLinesY(simplified(line))...)
}

// simplified returns a polyline without the points that are nearly collinear with their
// neighbours.
func simplified(line []vg.Point) []vg.Point {
	const maxDeviation = 0.1 // in points
	if len(line) < 3 {
		return line
	}
	kept := line[:1:1]
	from := 0
	for i := 1; i < len(line)-1; i++ {
		segmentVector := line[i+1].Sub(line[from])
		length := vg.Length(math.Hypot(float64(segmentVector.X), float64(segmentVector.Y)))
		for _, p := range line[from+1 : i+1] {
			off := p.Sub(line[from])
			// The absolute cross product is p's distance from the segment, times the segment's length.
			cross := max(segmentVector.X*off.Y-segmentVector.Y*off.X, segmentVector.Y*off.X-segmentVector.X*off.Y)
			if length == 0 || cross > maxDeviation*length {
				kept = append(kept, line[i])
				from = i
				break
			}
		}
	}
	return append(kept, line[len(line)-1])
}

// leaving collects the points that lie above or below the frame, from left to right, so
// that nearby points share one arrow.
type leaving struct {
	area
	style        draw.LineStyle
	above, below outside
}

type outside struct {
	some     bool
	from, to vg.Length
}

// add records a point if it is outside the frame.
func (l *leaving) add(x vg.Length, value float64) {
	const near = 10
	direction, out := l.off(value)
	if !out {
		return
	}
	of := &l.above
	if direction < 0 {
		of = &l.below
	}
	if of.some && x > of.to+near {
		l.end()
	}
	if !of.some {
		*of = outside{some: true, from: x}
	}
	of.to = x
}

// end draws the pending arrows.
func (l *leaving) end() {
	if l.above.some {
		l.arrow(l.style, (l.above.from+l.above.to)/2, l.Max.Y, 2.5, 1)
	}
	if l.below.some {
		l.arrow(l.style, (l.below.from+l.below.to)/2, l.Min.Y, 2.5, -1)
	}
	l.above, l.below = outside{}, outside{}
}
