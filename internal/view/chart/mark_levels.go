package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Levels labels the changes of each series' [Trends].
type Levels [][]Level

// Level is the value at which a series is stable before or after a change.
type Level struct {
	Place int // the x position of the change
	Value float64
	Label string // describes the change; empty for the level before it
}

func (Levels) span() span { return nothing }

func (Levels) layer() layer { return over }

func (l Levels) only(series []int) Mark { return Levels(chosen(l, series)) }

func (Levels) draw(area) {}

func (l Levels) drawLabels(a area) {
	for _, label := range l.labels(a) {
		a.begin(label.look)
		fill(a.Canvas, label.Rectangle, a.theme.Background)
		writeLines(a.Canvas, label.style, label.Min.X, label.Max.Y+2, draw.XLeft, label.text)
	}
	a.end()
}

// strokes returns the points that labels must avoid.
func (l Levels) strokes(a area) (all []segment) {
	for _, level := range slices.Concat(l...) {
		at := vg.Point{X: a.at(level.Place), Y: a.height(level.Value)}
		all = append(all, segment{at, at, 0.5})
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
// a fall. A label is omitted if there is no free space.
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
			wanted := vg.Point{X: a.at(level.Place) + size.X/2 + size.Y*0.8, Y: a.height(level.Value) + size.Y*0.75}
			if n > 0 && level.Value < l[i][n-1].Value {
				wanted.Y -= size.Y * 1.5
			}
			box, found := free.placeAt(a.at(level.Place), size, wanted)
			if found {
				placed = append(placed, levelLabel{box, level.Label, look, style})
			}
		}
	}
	return placed
}
