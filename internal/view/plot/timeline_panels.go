package plot

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/view/chart"
)

// curve is a named line of a strip. Curves of the same name are one series.
type curve struct {
	name   string
	hue    int // see [chart.Series]
	thin   bool
	points []chart.Point
}

// extend appends points after a gap.
func (c *curve) extend(points []chart.Point) {
	if len(c.points) > 0 && len(points) > 0 {
		c.points = append(c.points, chart.Point{X: points[0].X, Y: math.NaN()})
	}
	c.points = append(c.points, points...)
}

// heights returns the known values of some curves.
func heights(curves []curve) (values []float64) {
	for _, c := range curves {
		for _, p := range c.points {
			values = append(values, p.Y)
		}
	}
	return slices.DeleteFunc(values, math.IsNaN)
}

// spansWidely reports whether some values need a logarithmic axis.
func spansWidely(values []float64) bool {
	return len(values) > 0 && slices.Min(values) > 0 && slices.Max(values) > wideRange*slices.Min(values)
}

// strips collects panels that each have only some of a figure's series.
type strips struct {
	store  string
	series []chart.Series
	panels []chart.Panel
	curves [][]curve // by panel
}

// add adds a panel with the curves that have a value, and reports whether there are any.
func (s *strips) add(p chart.Panel, curves ...curve) bool {
	curves = slices.DeleteFunc(curves, func(c curve) bool { return len(heights([]curve{c})) == 0 })
	if len(curves) == 0 {
		return false
	}
	for _, c := range curves {
		if s.seriesOf(c) < 0 {
			s.series = append(s.series, chart.Series{Words: []string{c.name}, Store: s.store, Hue: c.hue})
		}
	}
	s.panels = append(s.panels, p)
	s.curves = append(s.curves, curves)
	return true
}

func (s *strips) seriesOf(c curve) int {
	return slices.IndexFunc(s.series, func(other chart.Series) bool { return other.Name() == c.name })
}

// finish returns the panels, with one axis and some marks in common.
func (s *strips) finish(axis *chart.Axis, shared ...chart.Mark) (panels []chart.Panel) {
	for i, p := range s.panels {
		thick := chart.Curves{Series: make([][]chart.Point, len(s.series)), Tooltips: true}
		thin := chart.Curves{Series: make([][]chart.Point, len(s.series)), Thin: true, Tooltips: true}
		for _, c := range s.curves[i] {
			if c.thin {
				thin.Series[s.seriesOf(c)] = c.points
			} else {
				thick.Series[s.seriesOf(c)] = c.points
			}
		}
		p.X = axis
		p.Marks = slices.Concat([]chart.Mark{thick, thin}, p.Marks, shared)
		panels = append(panels, p)
	}
	return panels
}
