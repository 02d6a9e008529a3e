package chart

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Lines connects each series' points at adjacent x positions. A missing value leaves a gap.
type Lines struct {
	Estimates
	Flags  Flags
	Bridge bool // connect points across missing values
	Bands  bool // draw the intervals as bands instead of whiskers
	// Unjudged selects points that are drawn pale and with a question mark, because their values decide nothing.
	Unjudged Flags
}

func (Lines) layer() layer { return over }

func (l Lines) only(series []int) Mark {
	return Lines{l.Estimates.only(series), chosen(l.Flags, series), l.Bridge, l.Bands, chosen(l.Unjudged, series)}
}

func (l Lines) draw(a area) {
	radius, width := min(4.2, max(a.room*0.6, min(3.2, a.slot*0.45), 2)), vg.Length(lineWidth)
	if len(a.looks) > mostSeries { // use smaller markers and lines in a crowded panel
		radius, width = 3, 1.3
	}
	radius, width = radius*a.theme.scale, width*a.theme.scale
	banded := make(Flags, len(a.looks))
	if l.Bands { // all bands lie behind all lines
		for i, look := range a.looks {
			a.begin(look)
			banded[i] = a.band(look, l.Estimates[i])
		}
	}
	for i, look := range a.looks {
		a.begin(look)
		shift := a.shift(i)
		if l.Bands {
			shift = 0
		}
		var joined []vg.Point
		for j, e := range l.Estimates[i] {
			if e.N == 0 {
				if !l.Bridge {
					a.join(look, width, joined)
					joined = nil
				}
				continue
			}
			at := vg.Point{X: a.at(j) + shift, Y: a.beyond(e.Value)}
			if len(joined) > 0 && (l.Unjudged.at(i, j) || l.Unjudged.at(i, j-1)) {
				a.join(look, width, joined)
				a.join(look.paleIf(true, a.theme), width, []vg.Point{joined[len(joined)-1], at})
				joined = nil
			}
			joined = append(joined, at)
		}
		a.join(look, width, joined)
		for j, e := range l.Estimates[i] {
			if e.N == 0 {
				continue
			}
			x := a.at(j) + shift
			marked := e
			if l.Bands && banded.at(i, j) {
				marked.Low, marked.High = math.Inf(-1), math.Inf(1) // no whisker
			}
			a.point(look.paleIf(l.Unjudged.at(i, j), a.theme), marked, x, radius)
			if l.Unjudged.at(i, j) {
				a.theme.text(a.Canvas, a.theme.Value, x+radius+2, a.height(e.Value), draw.XLeft, draw.YCenter, "?")
			}
			a.value(vg.Point{X: x, Y: a.height(e.Value)}, look, j, a.unit.estimated(e))
			if l.Flags.at(i, j) {
				a.ring(vg.Point{X: x, Y: a.height(e.Value)}, radius+2.6)
			}
		}
	}
	a.end()
}

// shift returns a series' horizontal offset, which keeps equal values from hiding each other.
func (a area) shift(series int) vg.Length {
	shift := vg.Length(series) - vg.Length(len(a.looks)-1)/2
	return shift * min(3, a.room/vg.Length(len(a.looks)))
}

// join draws a line through the points if there are at least two.
func (a area) join(look look, width vg.Length, points []vg.Point) {
	if len(points) > 1 {
		a.stroke(lineOf(look, width), points)
	}
}

const lineWidth = 2.2

func lineOf(look look, width vg.Length) draw.LineStyle {
	return draw.LineStyle{Color: look.color, Width: width, Dashes: look.pattern.dashes()}
}

func (Lines) key(c draw.Canvas, theme Theme, look look, x, y, width vg.Length) {
	line := lineOf(look, lineWidth*theme.scale)
	if look.pattern == solid {
		c.StrokeLine2(line, x, y, x+width, y)
	} else { // draw from both ends, so that the dashes show on each side of the marker
		c.StrokeLine2(line, x, y, x+width/2, y)
		c.StrokeLine2(line, x+width, y, x+width/2, y)
	}
	look.point(c, theme.Background, vg.Point{X: x + width/2, Y: y}, 4*theme.scale)
}
