package chart

import (
	"slices"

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

func (Target) key(draw.Canvas, Theme, look, vg.Length, vg.Length, vg.Length) {}

func (t Target) draw(a area) {
	style := a.theme.Value
	style.Color = a.theme.Title.Color
	line := draw.LineStyle{Color: style.Color, Width: 1.5, Dashes: []vg.Length{7, 4}}
	pieces := t.strokes(a)
	for _, piece := range a.aroundValueLabels(pieces) {
		a.StrokeLine2(line, piece.from.X, piece.from.Y, piece.to.X, piece.to.Y)
	}
	if t.Label == "" || len(pieces) == 0 {
		return
	}
	style = narrowed(style, t.Label, a.Size().X-4)
	label := elided(style, t.Label, a.Size().X-4)
	at, hidden := t.labelArea(a, style, label, pieces)
	if hidden > 0 && t.Short != "" {
		if smaller, fewer := t.labelArea(a, style, t.Short, pieces); fewer < hidden {
			at = smaller
			label = t.Short
		}
	}
	a.drawOnBackground(style, at.Min.X, at.Min.Y, draw.XLeft, label)
}

// aroundValueLabels interrupts horizontal lines where they would cross the label of a bar or a point.
func (a area) aroundValueLabels(pieces []segment) []segment {
	for _, m := range a.of.Marks {
		var labels []vg.Rectangle
		switch m := m.(type) {
		case Bars:
			labels = m.labelAreas(a)
		case Lines:
			labels = m.questionMarks(a)
		}
		for _, label := range labels {
			pieces = interrupt(pieces, label)
		}
	}
	return pieces
}

func (b Bars) labelAreas(a area) []vg.Rectangle {
	b = b.fitted(a)
	style, valued := b.values(a)
	if !valued {
		return nil
	}
	_, labels := b.areas(a, style)
	return labels
}

// questionMarks approximates the areas of the marks next to unjudged points.
func (l Lines) questionMarks(a area) (marks []vg.Rectangle) {
	size := a.theme.Value.Font.Size
	for i, series := range l.Estimates {
		for place, e := range series {
			if e.N > 0 && l.Unjudged.at(i, place) {
				corner := vg.Point{X: a.at(place), Y: a.height(e.Value) - size/2}
				marks = append(marks, vg.Rectangle{Min: corner, Max: corner.Add(vg.Point{X: 1.5 * size, Y: size})})
			}
		}
	}
	return marks
}

// interrupt removes the parts of horizontal lines that lie in or next to a label.
func interrupt(pieces []segment, label vg.Rectangle) (rest []segment) {
	const gap = 2
	for _, piece := range pieces {
		if piece.from.Y < label.Min.Y-gap || piece.from.Y > label.Max.Y+gap {
			rest = append(rest, piece)
			continue
		}
		left, right := piece, piece
		left.to.X = min(piece.to.X, label.Min.X-2*gap)
		right.from.X = max(piece.from.X, label.Max.X+2*gap)
		rest = append(rest, left, right)
	}
	return slices.DeleteFunc(rest, func(s segment) bool { return s.from.X >= s.to.X })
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

// labelArea returns the position along the line where the label hides the fewest marks, and their
// number. Of equal positions, it prefers those above the line and further right.
func (t Target) labelArea(a area, style draw.TextStyle, label string, pieces []segment) (best vg.Rectangle, least int) {
	const step, gap = 6, 3
	size := vg.Point{X: style.Width(written(style, label)), Y: style.Font.Size}
	lines, boxes := a.obstacles()
	y := a.height(t.At)
	least = -1
	for _, bottom := range []vg.Length{y + gap, y - gap - size.Y} {
		if bottom < a.Min.Y {
			continue
		}
		for _, piece := range slices.Backward(pieces) {
			first := max(piece.to.X-size.X-gap, a.Min.X+gap)
			for x := first; x == first || x >= piece.from.X+gap; x -= step {
				at := vg.Rectangle{Min: vg.Point{X: x, Y: bottom}, Max: vg.Point{X: x + size.X, Y: bottom + size.Y}}
				hidden := countHidden(at, lines, boxes)
				if least < 0 || hidden < least {
					best = at
					least = hidden
				}
			}
		}
	}
	return best, least
}

func countHidden(label vg.Rectangle, lines []segment, boxes []vg.Rectangle) (n int) {
	for _, line := range lines {
		if line.crosses(label) {
			n++
		}
	}
	for _, box := range boxes {
		if overlap(label, box) {
			n++
		}
	}
	return n
}

// obstacles approximates the areas that the marks of a panel cover.
func (a area) obstacles() (lines []segment, boxes []vg.Rectangle) {
	for _, m := range a.of.Marks {
		switch m := m.(type) {
		case Bars:
			boxes = append(boxes, m.taken(a)...)
		case Boxes:
			for _, series := range m.Boxes {
				for place, b := range series {
					if b.N > 0 {
						low := vg.Point{X: a.at(place) - a.slot*0.4, Y: a.height(b.Low) - 2}
						high := vg.Point{X: a.at(place) + a.slot*0.4, Y: a.height(b.High) + 2}
						boxes = append(boxes, vg.Rectangle{Min: low, Max: high})
					}
				}
			}
		case Lines:
			for _, series := range m.Estimates {
				var points []vg.Point
				for place, e := range series {
					if e.N > 0 {
						points = append(points, vg.Point{X: a.at(place), Y: a.height(e.Value)})
					}
				}
				lines = append(lines, polyline(points)...)
			}
		case Points:
			lines = append(lines, a.polylines(m.Series)...)
		case Curves:
			lines = append(lines, a.polylines(m.Series)...)
		case interface{ strokes(area) []segment }:
			lines = append(lines, m.strokes(a)...)
		}
	}
	return lines, boxes
}

func (a area) polylines(all [][]Point) (lines []segment) {
	for _, series := range all {
		points := make([]vg.Point, len(series))
		for i, p := range series {
			points[i] = vg.Point{X: a.x(p.X), Y: a.height(p.Y)}
		}
		lines = append(lines, polyline(points)...)
	}
	return lines
}

// polyline joins points by segments that are as thick as a marker.
func polyline(points []vg.Point) (lines []segment) {
	for i, p := range points {
		lines = append(lines, segment{points[max(i-1, 0)], p, 4})
	}
	return lines
}
