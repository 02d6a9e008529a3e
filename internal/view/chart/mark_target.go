package chart

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Target is a labelled horizontal line at a limit that the values must meet, and belongs to no
// series. Unlike a [Rule], it always extends the y axis, however far it is from the values. Add it
// to the panels before [Align] or [Match].
type Target struct {
	At    float64
	Label string // such as "target p99 < 20 ms"
	Short string // replaces the label where that would hide values; may be empty
	// Places limits the line to some rows of bars or boxes. If it is nil, the line spans the panel.
	Places []int
}

// targetMargin is the factor by which the axis reaches beyond a target, to keep the line off the frame.
const targetMargin = 1.1

func (t Target) span() span {
	s := nothing.with(t.At/targetMargin, t.At, t.At*targetMargin)
	s.empty = true // a panel with only a target counts as empty
	return s
}

func (Target) layer() layer { return over }

func (t Target) only([]int) Mark { return t }

func (t Target) draw(a area) {
	line := ruleLine(a.theme)
	line.Width = 2
	y := a.height(t.At)
	direction, outside := a.off(t.At)
	if outside { // a line at the edge would pass for the limit
		a.arrow(line, a.Min.X+markerRadius, y, markerRadius, direction)
	} else {
		a.StrokeLine2(line, a.Min.X, y, a.Max.X, y)
	}
}

// drawLabels writes the label where it hides no line, or else where it at least hides no text.
func (t Target) drawLabels(a area) {
	style := a.theme.tick()
	free := a.placer()
	// The first pass stays near the line. The second searches the whole panel, and the third does so ignoring other lines.
	for _, reach := range []vg.Length{pitch(style), a.Size().Y, a.Size().Y} {
		for _, label := range []string{t.Label, t.Short} {
			lines := wrapped(style, label, a.Size().X-labelGap, maxTextLines)
			box, found := t.place(free, vg.Point{X: widest(style, lines...) + labelGap, Y: heightOf(style, lines)}, reach)
			if found && lines != nil {
				writeLines(a.Canvas, style, box.Min.X+labelGap/2, box.Max.Y, draw.XLeft, lines...)
				return
			}
		}
		if reach == a.Size().Y {
			free.lines = nil
		}
	}
}

// place returns the free rectangle that is nearest to the line, and at most `reach` away.
func (t Target) place(free *placer, size vg.Point, reach vg.Length) (box vg.Rectangle, found bool) {
	y := free.height(t.At)
	for away := vg.Length(3); away < reach; away += labelGap / 2 {
		for _, bottom := range []vg.Length{y + away, y - away - size.Y} {
			for left := free.Min.X; left <= max(free.Max.X-size.X, free.Min.X); left += labelGap {
				box.Min = vg.Point{X: left, Y: bottom}
				box.Max = box.Min.Add(size)
				if bottom >= free.Min.Y && bottom <= free.Max.Y+labelGap/2 && free.isFree(box, free.lines) {
					return box, true
				}
			}
		}
	}
	return box, false
}

// strokes returns the line, which labels must avoid.
func (t Target) strokes(a area) []segment {
	y := a.height(t.At)
	return []segment{{vg.Point{X: a.Min.X, Y: y}, vg.Point{X: a.Max.X, Y: y}, 0.75}}
}
