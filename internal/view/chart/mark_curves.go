package chart

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// Curves draws a line without markers for each series on a numeric x axis, such as a
// metric over the course of a run. A Y value of NaN leaves a gap. If Stepped is set, each
// value holds until the next, as in a CDF. Set Thin for secondary curves of the same
// series. A point with a label gets a marker, which is hollow if the point is flagged, and a
// whisker if the point has an interval of Y.
type Curves struct {
	Series  [][]Point
	Stepped bool
	Thin    bool
	// Tooltips shows the points' values in an interactive chart. Set it if they are measured one by one.
	Tooltips bool
}

func (c Curves) span() span {
	s := nothing
	for _, points := range c.Series {
		for _, at := range points {
			if !math.IsNaN(at.Y) {
				s = s.with(at.Y, at.Y, at.Y)
			}
			if known(at.Up) {
				s = s.reaching(at.Up.Low).reaching(at.Up.High)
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
	width := vg.Length(lineWidth)
	if c.Thin {
		width = 1.5
	} else if a.Size().Y < comfortablePlot {
		width = 2.5
	}
	for i, look := range a.looks {
		a.begin(look)
		for _, stretch := range c.stretches(a, i) {
			a.curve(look, width, stretch)
		}
		out := leaving{area: a, style: draw.LineStyle{Color: look.color}}
		for _, p := range c.Series[i] {
			out.add(a.x(p.X), p.Y)
			_, outside := a.off(p.Y)
			if (p.Label != "" || p.Flagged) && !outside && !math.IsNaN(p.Y) {
				if known(p.Up) {
					a.whisker(draw.LineStyle{Color: look.color, Width: whiskerWidth}, p.Up, a.x(p.X), markerRadius)
				}
				look.open = p.Flagged
				look.point(a.Canvas, a.theme.Background, a.locate(p), markerRadius)
			}
		}
		out.end()
		if c.Tooltips && a.live() != nil {
			for _, p := range extremes(c.Series[i]) {
				a.value(a.locate(p), look, -1, p.said(a.of))
			}
		}
	}
	a.end()
}

// extremes returns the points that have a value. Of a long curve, it keeps the lowest and the highest of
// each short stretch, so that a page stays small and every peak has its tooltip.
func extremes(points []Point) (kept []Point) {
	const maxStretches = 60
	points = moreslices.Filter(points, func(p Point) bool { return !math.IsNaN(p.Y) && !math.IsInf(p.Y, 0) })
	if len(points) <= 2*maxStretches {
		return points
	}
	byHeight := func(p, other Point) int { return cmp.Compare(p.Y, other.Y) }
	for stretch := range slices.Chunk(points, (len(points)+maxStretches-1)/maxStretches) {
		slices.SortStableFunc(stretch, byHeight)
		pair := []Point{stretch[0], stretch[len(stretch)-1]}
		slices.SortFunc(pair, func(p, other Point) int { return cmp.Compare(p.X, other.X) })
		kept = append(kept, pair[:min(len(stretch), 2)]...)
	}
	return kept
}

// stretches returns the unbroken parts of a series' curve.
func (c Curves) stretches(a area, series int) (all [][]vg.Point) {
	var line []vg.Point
	for _, p := range c.Series[series] {
		if math.IsNaN(p.Y) || math.IsInf(p.Y, 0) {
			all = append(all, line)
			line = nil
			continue
		}
		at := vg.Point{X: a.x(p.X), Y: a.beyond(p.Y)}
		if n := len(line); c.Stepped && n > 0 {
			line = append(line, vg.Point{X: at.X, Y: line[n-1].Y})
		}
		line = append(line, at)
	}
	return append(all, line)
}

// strokes returns the lines and markers that labels must avoid.
func (c Curves) strokes(a area) (all []segment) {
	for i, points := range c.Series {
		for _, stretch := range c.stretches(a, i) {
			all = append(all, polyline(stretch, lineWidth/2)...)
		}
		for _, p := range points {
			if p.Label != "" {
				all = append(all, segment{a.locate(p), a.locate(p), markerRadius})
			}
			if known(p.Up) {
				all = append(all, a.whiskerStroke(p.Up, a.x(p.X)))
			}
		}
	}
	return all
}

func (c Curves) drawLabels(a area) { a.labelPoints(bold(a.theme.Value, a.theme), c.Series) }

// curve draws one unbroken part of a series' curve.
func (a area) curve(look look, width vg.Length, line []vg.Point) {
	if len(line) == 1 { // an isolated point between two gaps
		if a.Contains(line[0]) {
			look.point(a.Canvas, a.theme.Background, line[0], width)
		}
		return
	}
	a.stroke(lineOf(look, width), line)
}
