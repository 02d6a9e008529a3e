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

func (l Levels) draw(a area) {
	var names []vg.Rectangle
	for i, look := range a.looks {
		shift := a.shift(i)
		for n, level := range l[i] {
			if _, outside := a.off(level.Value); !outside {
				y := a.height(level.Value)
				a.StrokeLine2(draw.LineStyle{Color: look.color, Width: 1, Dashes: []vg.Length{2, 2}}, a.at(level.From)+shift, y, a.at(level.To)+shift, y)
			}
			if level.Label == "" {
				continue
			}
			at := vg.Point{X: a.at(level.From) + shift, Y: a.height(level.First)}
			if level.Worse {
				a.ring(at, 6.6*a.theme.scale)
			}
			names = a.above(at, level.Label, n > 0 && level.Value < l[i][n-1].Value, names)
		}
	}
}

// above draws a label near a point, avoiding other labels. It prefers the space above the
// point, or below the point if the line falls. It returns the areas of all labels so far.
func (a area) above(at vg.Point, label string, falls bool, names []vg.Rectangle) []vg.Rectangle {
	style := a.theme.Value
	width, size, labelGap := style.Width(written(style, label)), style.Font.Size, 9*a.theme.scale
	left := min(max(at.X-width/2, a.Min.X), a.Max.X-width)
	sides := []vg.Length{at.Y + labelGap, at.Y - labelGap - size}
	if falls {
		slices.Reverse(sides)
	}
	for _, bottom := range sides {
		room := vg.Rectangle{Min: vg.Point{X: left, Y: bottom}, Max: vg.Point{X: left + width, Y: bottom + size}}
		free := bottom >= a.Min.Y && bottom <= a.Max.Y // one line of text fits above the frame
		for _, other := range names {
			free = free && !(room.Min.X < other.Max.X && other.Min.X < room.Max.X && room.Min.Y < other.Max.Y && other.Min.Y < room.Max.Y)
		}
		if free {
			a.theme.text(a.Canvas, style, left, bottom, draw.XLeft, draw.YBottom, label)
			return append(names, room)
		}
	}
	return names
}

func (Levels) key(draw.Canvas, Theme, look, vg.Length, vg.Length, vg.Length) {}
