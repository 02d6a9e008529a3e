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
	// Places limits the line to some categories of the x axis. If it is nil, the line spans the panel.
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
	direction, outside := a.off(t.At)
	for _, piece := range t.strokes(a) {
		if outside { // a line at the edge would pass for the limit
			a.arrow(line, piece.from.X+markerRadius, piece.from.Y, markerRadius, direction)
		} else {
			a.StrokeLine2(line, piece.from.X, piece.from.Y, piece.to.X, piece.to.Y)
		}
	}
}

// drawLabels writes the label where it hides no line, or else where it at least hides no text.
func (t Target) drawLabels(a area) {
	style := a.theme.tick()
	free := a.placer()
	for _, reach := range []vg.Length{pitch(style), a.Size().Y, a.Size().Y} {
		for _, label := range []string{t.Label, t.Short} {
			lines := wrapped(style, label, a.Size().X-labelGap, mostLines)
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
	for away := vg.Length(3); away < reach; away += labelGap / 2 {
		for _, piece := range t.strokes(free.area) {
			for _, bottom := range []vg.Length{piece.from.Y + away, piece.from.Y - away - size.Y} {
				last := piece.to.X - size.X
				for left := max(min(piece.from.X, last), free.Min.X); left <= max(last, free.Min.X); left += labelGap {
					box.Min = vg.Point{X: left, Y: bottom}
					box.Max = box.Min.Add(size)
					if bottom >= free.Min.Y && bottom <= free.Max.Y+labelGap/2 && free.isFree(box, free.lines) {
						return box, true
					}
				}
			}
		}
	}
	return box, false
}

// strokes returns the pieces of the line.
func (t Target) strokes(a area) (all []segment) {
	y := a.height(t.At)
	between := func(left, right vg.Length) segment {
		return segment{vg.Point{X: left, Y: y}, vg.Point{X: right, Y: y}, 0.75}
	}
	if t.Places == nil {
		return []segment{between(a.Min.X, a.Max.X)}
	}
	for _, place := range t.Places {
		all = append(all, between(a.at(place)-a.slot/2, a.at(place)+a.slot/2))
	}
	return all
}
