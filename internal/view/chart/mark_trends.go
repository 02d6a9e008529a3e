package chart

import (
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Trends are lines over many x positions, such as the results of a year. They connect points across
// missing values. Markers are drawn only if they leave the line visible.
type Trends struct {
	Estimates
	Hollow Flags
	Runs   [][][]Run // behind each value, by series and then by x position; not drawn, and may be nil
}

// Run says when, and in which experiment, a value was measured.
type Run struct {
	Start      time.Time
	Experiment int64
}

func (Trends) layer() layer { return over }

func (t Trends) only(series []int) Mark {
	return Trends{t.Estimates.only(series), chosen(t.Hollow, series), chosen(t.Runs, series)}
}

const (
	trendWidth = 3.0
	minMarked  = 8 // the smallest average distance between markers
)

// trend is the geometry of one series.
type trend struct {
	places []int
	line   []vg.Point
	radius vg.Length // of the markers; 0 if there are none
}

func (t Trends) trend(a area, series int) (of trend) {
	for j, e := range t.Estimates[series] {
		if e.N > 0 {
			of.places = append(of.places, j)
			of.line = append(of.line, vg.Point{X: a.at(j), Y: a.beyond(e.Value)})
		}
	}
	if apart := a.Size().X / vg.Length(max(len(of.line), 1)); apart >= minMarked {
		of.radius = min(markerRadius, apart*0.36)
	}
	if len(of.line) > 1 {
		of.radius = min(of.radius, markerRadius-2)
	}
	return of
}

func (t Trends) draw(a area) {
	for i, look := range a.looks {
		a.begin(look)
		of := t.trend(a, i)
		if of.radius > 0 {
			a.join(look, trendWidth, of.line)
		} else {
			a.join(look, trendWidth/2, envelope(of.line))
		}
		clipped := leaving{area: a, style: draw.LineStyle{Color: look.color}}
		tipped := vg.Length(math.Inf(-1)) // the position of the last tooltip
		for n, j := range of.places {
			e, x := t.Estimates[i][j], of.line[n].X
			switch {
			case t.Hollow.at(i, j), e.AtLeast:
				a.point(look.hollowed(), e, x, markerRadius-1)
			case of.radius > 0:
				a.point(look, e, x, of.radius)
			default:
				clipped.add(x, e.Value)
			}
			if of.radius > 0 || x-tipped >= minMarked {
				a.value(vg.Point{X: x, Y: a.height(e.Value)}, look, j, a.unit.estimated(e))
				tipped = x
			}
		}
		clipped.end()
	}
	a.end()
}

// envelope keeps the ends of a line, and the lowest and the highest of those points that its own width would cover.
// It looks the same, and is much quicker to rasterize.
func envelope(line []vg.Point) []vg.Point {
	if len(line) == 0 {
		return nil
	}
	kept := []vg.Point{line[0]}
	for next := 1; next < len(line); {
		low, high := next, next
		for left := line[next].X; next < len(line) && line[next].X-left < trendWidth/2; next++ {
			if line[next].Y < line[low].Y {
				low = next
			}
			if line[next].Y > line[high].Y {
				high = next
			}
		}
		next = max(next, low+1) // a position may be NaN
		kept = append(kept, line[min(low, high)], line[max(low, high)])
	}
	return slices.Compact(append(kept, line[len(line)-1]))
}

// strokes returns the lines and markers that labels must avoid.
func (t Trends) strokes(a area) (all []segment) {
	for i := range a.looks {
		of := t.trend(a, i)
		for n, at := range of.line {
			all = append(all, segment{of.line[max(n-1, 0)], at, trendWidth / 2})
			if of.radius > 0 {
				all = append(all, segment{at, at, of.radius})
			}
		}
	}
	return all
}

// Notches are short, unlabelled lines at the top of a panel with a numeric x axis. They mark
// events that are too many for [Rules], and belong to no series.
type Notches []float64

func (Notches) span() span { return nothing }

func (Notches) layer() layer { return standing }

func (n Notches) only([]int) Mark { return n }

func (n Notches) draw(a area) {
	for _, s := range n.strokes(a) {
		a.StrokeLine2(draw.LineStyle{Color: a.theme.Axis, Width: 2 * s.reach}, s.from.X, s.from.Y, s.to.X, s.to.Y)
	}
}

// strokes returns the notches, which must be in ascending order, without those that would touch.
func (n Notches) strokes(a area) (all []segment) {
	for _, at := range n {
		if x := a.x(at); len(all) == 0 || x-all[len(all)-1].from.X >= 2 {
			all = append(all, segment{vg.Point{X: x, Y: a.Max.Y}, vg.Point{X: x, Y: a.Max.Y - 7}, 0.6})
		}
	}
	return all
}
