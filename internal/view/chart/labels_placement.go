package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// segment is a straight piece of a mark that labels must avoid.
type segment struct {
	from, to vg.Point
	reach    vg.Length // half its thickness
}

// crosses reports whether the segment touches a rectangle.
func (s segment) crosses(r vg.Rectangle) bool {
	enter, leave := vg.Length(0), vg.Length(1) // the part of the segment that is inside, as fractions
	clip := func(from, to, low, high vg.Length) bool {
		low, high = low-s.reach, high+s.reach
		if from == to {
			return low <= from && from <= high
		}
		a, b := (low-from)/(to-from), (high-from)/(to-from)
		enter, leave = max(enter, min(a, b)), min(leave, max(a, b))
		return enter <= leave
	}
	return clip(s.from.X, s.to.X, r.Min.X, r.Max.X) && clip(s.from.Y, s.to.Y, r.Min.Y, r.Max.Y)
}

// placer finds free space for labels in a plot area.
type placer struct {
	area
	lines  []segment
	labels []vg.Rectangle
}

// placer collects the strokes of all marks in the panel, and the texts so far.
func (a area) placer() *placer {
	p := &placer{area: a, labels: slices.Clone(zoomedOf(a.Canvas).texts)}
	for _, m := range a.of.Marks {
		if of, ok := m.(interface{ strokes(area) []segment }); ok {
			p.lines = append(p.lines, of.strokes(a)...)
		}
	}
	return p
}

// place reserves the free rectangle of the given size that is nearest to a wanted centre, within a
// few lines of text, and whose centre satisfies `allowed`. It reports whether there is one.
func (p *placer) place(size, wanted vg.Point, allowed func(centre vg.Point) bool) (best vg.Rectangle, found bool) {
	const across, up = 16, 10 // steps in each direction
	step, gap := size.Y/4, size.Y/7
	around := func(centre vg.Point, more vg.Point) vg.Rectangle {
		half := size.Scale(0.5).Add(more)
		return vg.Rectangle{Min: centre.Sub(half), Max: centre.Add(half)}
	}
	reach := around(wanted, vg.Point{X: 2*across*step + gap, Y: up*step + gap})
	near := moreslices.Filter(p.lines, func(s segment) bool { return s.crosses(reach) })
	bestDistance := math.Inf(1)
	for i := -across; i <= across; i++ {
		for j := -up; j <= up; j++ {
			centre := wanted.Add(vg.Point{X: 2 * step * vg.Length(i), Y: step * vg.Length(j)})
			// A label that moves along its line is still recognized, so vertical distance counts more.
			distance := math.Hypot(float64(i), 1.5*float64(j))
			box, padded := around(centre, vg.Point{}), around(centre, vg.Point{X: gap, Y: gap})
			inside := box.Min.X >= p.Min.X && box.Max.X <= p.Max.X && box.Min.Y >= p.Min.Y+gap && box.Max.Y <= p.Max.Y+size.Y/2
			if distance < bestDistance && inside && allowed(centre) && p.isFree(padded, near) {
				best = box
				bestDistance = distance
				found = true
			}
		}
	}
	if found {
		p.labels = append(p.labels, best)
	}
	return best, found
}

// placeAt is like place, for a label that must stay at an x coordinate. It may leave the plot area by half its
// height, and hide vertical rules. If that is not enough, it moves to the left, and at last hides lines too.
func (p *placer) placeAt(x vg.Length, size, wanted vg.Point) (box vg.Rectangle, found bool) {
	isAtX := func(centre vg.Point) bool { return max(centre.X-x, x-centre.X) <= size.X/2 }
	wanted.X = x + size.X/2 - markerRadius
	wider := *p
	wider.Min = p.Min.Sub(vg.Point{X: labelGap, Y: size.Y * 0.75})
	wider.Max.X += labelGap / 2
	wider.lines = moreslices.Filter(p.lines, func(s segment) bool { return !s.isVertical() })
	box, found = wider.place(size, wanted, isAtX)
	anywhere := func(vg.Point) bool { return true }
	if !found {
		box, found = wider.place(size, wanted, func(centre vg.Point) bool { return centre.X > x })
	}
	for lower := vg.Length(0); !found && lower <= 2*size.Y; lower += 2 * size.Y {
		box, found = wider.place(size, vg.Point{X: x - size.X, Y: wanted.Y - lower}, anywhere)
	}
	if !found {
		wider.lines = nil
		box, found = wider.place(size, wanted, anywhere)
	}
	p.labels = wider.labels
	return box, found
}

// label writes a text in a series' colour near a point, about `side` lines above it. It reports
// whether there was room.
func (p *placer) label(style draw.TextStyle, of look, at vg.Point, side vg.Length, text string) bool {
	style.Color = of.color
	size := vg.Point{X: widest(style, text), Y: style.Font.Size}
	isNear := func(centre vg.Point) bool {
		return segment{at, at, size.Y}.crosses(vg.Rectangle{Min: centre.Sub(size.Scale(0.5)), Max: centre.Add(size.Scale(0.5))})
	}
	wanted := at.Add(vg.Point{Y: side * size.Y})
	box, found := p.place(size, wanted, isNear)
	if !found && size.X > 3*size.Y { // a steep line keeps a wide label further away
		isInLine := func(centre vg.Point) bool {
			return max(centre.X-at.X, at.X-centre.X) < size.X/2 && (centre.Y > at.Y) == (wanted.Y > at.Y)
		}
		box, found = p.place(size, wanted, isInLine)
	}
	if found {
		p.begin(of)
		writeLines(p.Canvas, style, box.Min.X, box.Max.Y+2, draw.XLeft, text)
	}
	return found
}

// whiskerStroke returns the line of a vertical error bar.
func (a area) whiskerStroke(e stats.Estimate, x vg.Length) segment {
	return segment{vg.Point{X: x, Y: a.height(e.Low)}, vg.Point{X: x, Y: a.height(e.High)}, 1}
}

func polyline(points []vg.Point, reach vg.Length) (lines []segment) {
	for i, p := range points {
		lines = append(lines, segment{points[max(i-1, 0)], p, reach})
	}
	return lines
}

// isFree reports whether a rectangle touches no label and none of some lines.
func (p *placer) isFree(box vg.Rectangle, lines []segment) bool {
	return !slices.ContainsFunc(p.labels, func(other vg.Rectangle) bool { return overlap(box, other) }) &&
		!slices.ContainsFunc(lines, func(s segment) bool { return s.crosses(box) })
}

func (s segment) isVertical() bool { return s.from.X == s.to.X && s.from.Y != s.to.Y }
