package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Levels draws each series' levels between change points as thin horizontal lines. A level
// with a label starts at a change point, which gets a ring if it is a regression.
type Levels [][]Level

// Level is a range of x positions over which a series is stable.
type Level struct {
	From, To int // the first and last x positions
	Value    float64
	First    float64 // the value at From
	Label    string  // describes the change at From; empty if there is none
	Interval string  // the change's confidence interval; not drawn
	Worse    bool
}

func (Levels) span() span { return nothing }

func (Levels) layer() layer { return over }

func (l Levels) only(series []int) Mark { return Levels(chosen(l, series)) }

// changeRing is the radius of the ring around a regression.
const changeRing = markerRadius + 4

func (l Levels) draw(a area) {
	for i, look := range a.looks {
		for _, level := range l[i] {
			if _, outside := a.off(level.Value); !outside && level.From != level.To {
				y := a.height(level.Value)
				a.StrokeLine2(draw.LineStyle{Color: look.color, Width: 1, Dashes: []vg.Length{2, 2}}, a.at(level.From), y, a.at(level.To), y)
			}
			if level.Worse {
				a.ring(vg.Point{X: a.at(level.From), Y: a.height(level.First)}, changeRing)
			}
		}
	}
}

func (l Levels) drawLabels(a area) {
	for _, label := range l.labels(a) {
		a.begin(label.look)
		if a.crowded {
			fill(a.Canvas, label.Rectangle, a.theme.Background)
		}
		writeLines(a.Canvas, label.style, label.Min.X, label.Max.Y+2, draw.XLeft, label.text)
	}
	a.end()
}

// strokes returns the lines and rings that labels must avoid.
func (l Levels) strokes(a area) (all []segment) {
	for _, level := range slices.Concat(l...) {
		y := a.height(level.Value)
		all = append(all, segment{vg.Point{X: a.at(level.From), Y: y}, vg.Point{X: a.at(level.To), Y: y}, 0.5})
		if first := (vg.Point{X: a.at(level.From), Y: a.height(level.First)}); level.Worse {
			all = append(all, segment{first, first, changeRing})
		}
	}
	return all
}

// levelLabel is the placed label of a change point.
type levelLabel struct {
	vg.Rectangle
	text  string
	look  look
	style draw.TextStyle
}

// labels places each label near the start of its level: above it after a rise, and below it after
// a fall. A label is omitted if there is no free space next to its own line.
func (l Levels) labels(a area) (placed []levelLabel) {
	free := a.placer()
	for i, look := range a.looks {
		style := bold(a.theme.Value, a.theme)
		style.Color = look.color
		for n, level := range l[i] {
			if _, outside := a.off(level.Value); outside || level.Label == "" {
				continue
			}
			size := vg.Point{X: style.Width(written(style, level.Label)), Y: style.Font.Size}
			wanted := vg.Point{X: a.at(level.From) + size.X/2 + size.Y*0.8, Y: a.height(level.Value) + size.Y*0.75}
			if n > 0 && level.Value < l[i][n-1].Value {
				wanted.Y -= size.Y * 1.5
			}
			unambiguous := func(centre vg.Point) bool { return !l.separated(a, i, centre, a.height(level.Value)) }
			var box vg.Rectangle
			var found bool
			if a.crowded {
				box, found = free.placeAt(a.at(level.From), size, wanted)
			} else {
				box, found = free.place(size, wanted, unambiguous)
			}
			if found {
				placed = append(placed, levelLabel{box, level.Label, look, style})
			}
		}
	}
	return placed
}

// separated reports whether a level of another series passes between a point and the height y.
func (l Levels) separated(a area, series int, at vg.Point, y vg.Length) bool {
	between := func(level Level) bool {
		height := a.height(level.Value)
		return a.at(level.From) <= at.X && at.X <= a.at(level.To) && min(at.Y, y) < height && height < max(at.Y, y)
	}
	for i, levels := range l {
		if i != series && slices.ContainsFunc(levels, between) {
			return true
		}
	}
	return false
}
