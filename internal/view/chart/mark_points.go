package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// Points is a scatter plot on a numeric x axis, such as latency against throughput. If Joined is
// set, a line connects each series' points in order.
type Points struct {
	Series [][]Point
	Joined bool
	// Key, if set, replaces the label of each series.
	Key []string
}

// Point is a data point with an optional label.
type Point struct {
	X, Y    float64
	At      float64 // the quantity that X stands for, unless [Axis.IsQuantity]
	Label   string
	Across  stats.Estimate // the interval of X, if any
	Up      stats.Estimate // the interval of Y, if any
	Flagged bool           // drawn with a ring
}

func known(e stats.Estimate) bool { return e.N > 0 && e.Known() }

func (p Points) span() span {
	s := nothing
	for _, points := range p.Series {
		for _, at := range points {
			s = s.with(at.Y, at.Y, at.Y)
			if known(at.Up) {
				s = s.with(at.Up.Low, at.Y, at.Up.High)
			}
		}
	}
	return s
}

func (Points) layer() layer { return over }

func (p Points) only(series []int) Mark {
	return Points{chosen(p.Series, series), p.Joined, chosen(p.Key, series)}
}

func (p Points) drawn() []stats.Estimate {
	var all []stats.Estimate
	for _, at := range slices.Concat(p.Series...) {
		all = append(all, at.Across, at.Up)
	}
	return all
}

// wide reports whether any interval is clipped by the x axis.
func (p Points) wide(across scale) bool {
	return slices.ContainsFunc(slices.Concat(p.Series...), func(at Point) bool {
		return known(at.Across) && (at.Across.Low < across.low || at.Across.High > across.high)
	})
}

func (p Points) has(series int) bool { return len(p.Series[series]) > 0 }

// locate returns the place of a point, clamped to the axes.
func (a area) locate(p Point) vg.Point { return vg.Point{X: a.x(p.X), Y: a.height(p.Y)} }

// line returns the line through a series' points, if they are joined.
func (p Points) line(a area, series int) []vg.Point {
	if !p.Joined {
		return nil
	}
	return slices.Concat(Curves{Series: p.Series}.stretches(a, series)...)
}

func (p Points) draw(a area) {
	for i, look := range a.looks {
		a.begin(look)
		a.join(look, lineWidth, p.line(a, i))
		for _, at := range p.Series[i] {
			a.pointAt(look, at, a.locate(at))
		}
	}
	a.end()
}

// strokes returns the lines, markers and error bars that labels must avoid.
func (p Points) strokes(a area) (all []segment) {
	for i, points := range p.Series {
		all = append(all, polyline(p.line(a, i), lineWidth/2)...)
		for _, of := range points {
			at := a.locate(of)
			all = append(all, segment{at, at, markerRadius})
			if known(of.Up) {
				all = append(all, a.whiskerStroke(of.Up, at.X))
			}
			if known(of.Across) {
				all = append(all, segment{vg.Point{X: a.x(of.Across.Low), Y: at.Y}, vg.Point{X: a.x(of.Across.High), Y: at.Y}, 1})
			}
		}
	}
	return all
}

func (p Points) drawLabels(a area) { a.labelPoints(a.theme.Value, p.Series) }

// labelPoints draws each label next to its point, or omits it if there is no free space.
func (a area) labelPoints(style draw.TextStyle, series [][]Point) {
	var free *placer
	for i, look := range a.looks {
		for _, p := range slices.Backward(series[i]) {
			if p.Label == "" || math.IsNaN(p.Y) {
				continue
			}
			if free == nil {
				free = a.placer()
			}
			free.label(style, look, a.locate(p), sideOf(p, series), p.Label)
		}
	}
	a.end()
}

// sideOf returns -1 if a label belongs below its point, because another labelled point is above, and otherwise 1.
func sideOf(p Point, series [][]Point) vg.Length {
	for _, points := range series {
		if slices.ContainsFunc(points, func(other Point) bool { return other.Label != "" && other.X == p.X && other.Y > p.Y }) {
			return -1
		}
	}
	return 1
}

// pointAt draws a point with its intervals.
func (a area) pointAt(look look, of Point, at vg.Point) {
	style := draw.LineStyle{Color: look.color, Width: 1.5}
	if direction, outside := a.off(of.Y); outside {
		a.arrow(style, at.X, at.Y, 4, direction)
		return
	}
	if known(of.Up) {
		a.whisker(style, of.Up, at.X, markerRadius)
	}
	if known(of.Across) {
		a.acrossAt(style, of.Across, at.Y)
	}
	look.point(a.Canvas, a.theme.Background, at, markerRadius)
	a.value(at, look, -1, of.said(a.of))
	if of.Flagged {
		a.ring(at, markerRadius+4)
	}
}

// key returns the [Points.Key] of a panel, if it has one.
func (p Panel) key() []string {
	points, _ := firstMark[Points](p)
	return points.Key
}
