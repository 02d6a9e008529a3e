package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// Mark is a way of plotting values in a panel, such as bars or lines.
type Mark interface {
	span() span
	layer() layer
	draw(area)
	// only returns the mark restricted to the series at these indexes.
	only(series []int) Mark
}

// layer is a mark's position in the drawing order.
type layer int

const (
	backdrop layer = iota // drawn behind the grid lines
	standing              // drawn in front of the grid lines
	over                  // drawn in front of all others
)

// area is the plot area of a panel.
type area struct {
	draw.Canvas
	theme  Theme
	y      scale
	unit   Unit // the y unit
	looks  []look
	of     Panel
	at     func(place int) vg.Length // the coordinate of an x position
	x      func(float64) vg.Length   // the coordinate of a value on a numeric x axis
	across scale                     // the scale of a numeric x axis
	slot   vg.Length                 // the smallest distance between x positions

	headroom vg.Length // the height of the labels above the frame
}

// height returns a value's y coordinate, clamped to the axis.
func (a area) height(value float64) vg.Length { return a.y.at(value, a.Min.Y, a.Max.Y) }

// Estimates are averages with their intervals, by series and then by x position. N = 0 marks a
// missing value.
type Estimates [][]stats.Estimate

// Endless returns the estimate, from n repeats, of a duration that had not ended when
// observation stopped.
func Endless(n int) stats.Estimate {
	return stats.Estimate{Value: math.Inf(1), Low: math.Inf(1), High: math.Inf(1), N: n}
}

func endless(e stats.Estimate) bool { return math.IsInf(e.Value, 1) }

// WithRange returns an estimate with the range of its repeats in place of its interval.
func WithRange(e stats.Estimate) stats.Estimate {
	e.Low, e.High = math.Inf(-1), math.Inf(1)
	if e.Min < e.Max {
		e.Low, e.High = e.Min, e.Max
	}
	return e
}

func (es Estimates) ranges() Estimates {
	all := make(Estimates, len(es))
	for i, values := range es {
		for _, e := range values {
			all[i] = append(all[i], WithRange(e))
		}
	}
	return all
}

func (es Estimates) only(series []int) Estimates { return chosen(es, series) }

// chosen returns the elements at the given indexes.
func chosen[T any](of []T, at []int) []T {
	if of == nil {
		return nil
	}
	some := make([]T, len(at))
	for i, j := range at {
		some[i] = of[j]
	}
	return some
}

// estimates exposes the estimates of marks that embed Estimates.
func (es Estimates) estimates() Estimates { return es }

// drawn returns the estimates that have a value.
func (es Estimates) drawn() (all []stats.Estimate) {
	for _, values := range es {
		for _, e := range values {
			if e.N > 0 {
				all = append(all, e)
			}
		}
	}
	return all
}

// has reports whether a series has any estimate.
func (es Estimates) has(series int) bool {
	return slices.ContainsFunc(es[series], func(e stats.Estimate) bool { return e.N > 0 })
}

// Flags selects estimates, by series and then by x position, to be marked. Nil selects none.
type Flags [][]bool

func (f Flags) at(series, place int) bool { return f != nil && f[series][place] }

// Alerts has a few words for each value that must be read with care, such as "40 % failed", by series and then
// by x position. It may be nil.
type Alerts [][]string

func (a Alerts) at(series, place int) string {
	if a == nil {
		return ""
	}
	return a[series][place]
}

func (a area) ring(at vg.Point, radius vg.Length) {
	a.DrawGlyphNoClip(draw.GlyphStyle{Color: a.theme.Warning.Color, Radius: radius, Shape: thickRing{}}, at)
}

// thickRing is a ring that is thick enough to stand out around a marker.
type thickRing struct{}

func (thickRing) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	c.SetLineStyle(draw.LineStyle{Color: style.Color, Width: 1.6})
	var p vg.Path
	p.Move(vg.Point{X: at.X + style.Radius, Y: at.Y})
	p.Arc(at, style.Radius, 0, 2*math.Pi)
	p.Close()
	c.Stroke(p)
}

const whiskerWidth = 1.6

// point draws an estimate as a marker with an error bar.
func (a area) point(look look, e stats.Estimate, x, radius vg.Length) {
	if e.Known() {
		a.whisker(draw.LineStyle{Color: look.color, Width: whiskerWidth}, e, x, radius)
	}
	y := a.height(e.Value)
	if direction, outside := a.off(e.Value); outside {
		a.arrow(draw.LineStyle{Color: look.color}, x, y, radius, direction)
		return
	}
	look.point(a.Canvas, a.theme.Background, vg.Point{X: x, Y: y}, radius)
}
