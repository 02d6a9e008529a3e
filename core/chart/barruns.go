package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// runsAt returns the individual values behind a bar.
func (b Bars) runsAt(series, place int) []float64 {
	if b.Runs == nil {
		return nil
	}
	return b.Runs[series][place]
}

// span covers the individual values as it covers intervals.
func (b Bars) span() span {
	s := b.Estimates.span()
	for _, places := range b.Runs {
		for _, value := range slices.Concat(places...) {
			s = s.reaching(value)
		}
	}
	return s
}

// dotRadius returns the radius of the dot for one run.
func (a area) dotRadius() vg.Length {
	width, _ := a.barred()
	return min(2.6*a.theme.scale, width/8)
}

// topOfRuns returns the y coordinate above all dots of a bar.
func (b Bars) topOfRuns(a area, series, place int) vg.Length {
	values := b.runsAt(series, place)
	if len(values) == 0 {
		return a.Min.Y
	}
	return a.height(slices.Max(values)) + a.dotRadius()
}

// clearOfDots returns the lowest y coordinate from `bottom` upwards at which a value label hides no dot.
func (b Bars) clearOfDots(a area, series, place int, bottom vg.Length) vg.Length {
	for _, value := range slices.Sorted(slices.Values(b.runsAt(series, place))) {
		y := a.height(value)
		if y-a.dotRadius() < bottom+1.3*a.valueStyle().Font.Size {
			bottom = max(bottom, y+a.dotRadius())
		}
	}
	return bottom
}

// dotOffset returns the distance from the centre of a bar to its column of dots.
func (a area) dotOffset() vg.Length {
	width, _ := a.barred()
	return width/2 - a.barGap() - 2*a.dotRadius()
}

// labelMeetsDots reports whether a bar's value label is too wide to stand next to the dots.
func (b Bars) labelMeetsDots(a area, series, place int) bool {
	return b.runsAt(series, place) != nil && a.valueStyle().Width(b.text(a, series, place))/2 > a.dotOffset()-a.dotRadius()
}

// drawRuns draws a bar's individual values along its right edge. A value beyond the axis becomes an arrow.
func (b Bars) drawRuns(a area, series, place int) {
	width, begin := a.barred()
	x := a.at(place) + begin + width*(vg.Length(series)+0.5) + a.dotOffset()
	radius := a.dotRadius()
	for _, value := range b.runsAt(series, place) {
		at := vg.Point{X: x, Y: a.height(value)}
		direction, outside := a.off(value)
		if outside {
			a.arrow(draw.LineStyle{Color: a.theme.Axis}, at.X, at.Y, radius, direction)
			continue
		}
		a.DrawGlyphNoClip(draw.GlyphStyle{Color: a.theme.Axis, Radius: radius, Shape: draw.CircleGlyph{}}, at)
		a.DrawGlyphNoClip(draw.GlyphStyle{Color: a.theme.Background, Radius: 0.65 * radius, Shape: draw.CircleGlyph{}}, at)
	}
}
