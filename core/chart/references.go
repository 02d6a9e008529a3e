package chart

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// References are labelled horizontal lines at individual x positions, such as published results
// for an operation. They belong to no series.
type References []Reference

// Reference is a labelled value at one x position.
type Reference struct {
	Place int
	At    float64
	Label string
}

func (r References) span() span {
	s := nothing
	for _, reference := range r {
		s = s.with(reference.At, reference.At, reference.At)
	}
	s.empty = true // a panel with only references counts as empty
	return s
}

func (References) layer() layer { return over }

func (r References) only([]int) Mark { return r }

func (r References) draw(a area) {
	style, line := a.theme.Caption, ruleLine(a.theme)
	half := a.slot * 0.47
	for _, reference := range r {
		middle, y := a.at(reference.Place), a.height(reference.At)
		if direction, outside := a.off(reference.At); outside {
			a.arrow(line, middle+half-4, y, 3, direction)
		} else {
			a.StrokeLine2(line, middle-half, y, middle+half, y)
		}
	}
	taken := r.taken(a)
	var names []vg.Rectangle
	for _, reference := range slices.SortedStableFunc(slices.Values(r), func(x, y Reference) int { return cmp.Compare(x.At, y.At) }) {
		label := elided(style, reference.Label+": "+a.unit.exact(reference.At), 2*half)
		at := a.along(style, label, a.at(reference.Place), half, a.height(reference.At), taken, names)
		a.drawOnBackground(style, at.Min.X, at.Min.Y, draw.XLeft, label)
		names = append(names, at)
	}
}

// taken returns the areas covered by bars, their labels and the reference lines.
func (r References) taken(a area) []vg.Rectangle {
	var all []vg.Rectangle
	for _, m := range a.of.Marks {
		if bars, ok := m.(Bars); ok {
			all = append(all, bars.taken(a)...)
		}
	}
	for _, reference := range r {
		x, y := a.at(reference.Place), a.height(reference.At)
		all = append(all, vg.Rectangle{Min: vg.Point{X: x - a.slot/2, Y: y - 1}, Max: vg.Point{X: x + a.slot/2, Y: y + 1}})
	}
	return all
}

// along places a line's label at the leftmost free position above or below the line. If no
// position is free, the label goes above the line's left end, stacked on any labels that
// are already there.
func (a area) along(style draw.TextStyle, label string, middle, half, line vg.Length, taken, names []vg.Rectangle) vg.Rectangle {
	const step = 4
	size := vg.Point{X: style.Width(written(style, label)), Y: style.Font.Size}
	room := func(x, y vg.Length) vg.Rectangle {
		low := vg.Point{X: x, Y: y}
		return vg.Rectangle{Min: low, Max: low.Add(size)}
	}
	above := min(line+2, a.Max.Y-size.Y)
	for x := middle - half; x+size.X <= middle+half+1; x += step {
		for _, y := range []vg.Length{above, line - 2 - size.Y} {
			at := room(x, y)
			on := func(other vg.Rectangle) bool { return overlap(at, other) }
			if y >= a.Min.Y && !slices.ContainsFunc(taken, on) && !slices.ContainsFunc(names, on) {
				return at
			}
		}
	}
	at := room(middle-half, above)
	for _, other := range names {
		if overlap(at, other) {
			at = room(at.Min.X, other.Max.Y+size.Y*0.2)
		}
	}
	return at
}

// overlap reports whether two rectangles overlap.
func overlap(a, b vg.Rectangle) bool {
	return a.Min.X < b.Max.X && b.Min.X < a.Max.X && a.Min.Y < b.Max.Y && b.Min.Y < a.Max.Y
}
