package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/core/stats"
)

// Points is a scatter plot on a numeric x axis, such as latency against throughput. If Joined is
// set, a line connects each series' points in order.
type Points struct {
	Series [][]Point
	Joined bool
	// Key, if set, is a legend above the panel, with an entry for each series. Point labels then have
	// the colour of their series, and among few lines they may cross one if they have no other place.
	Key []string
}

// Point is a data point with an optional label.
type Point struct {
	X, Y    float64
	Label   string
	Across  stats.Estimate // the interval of X, if any
	Up      stats.Estimate // the interval of Y, if any
	Flagged bool           // drawn with a ring
}

func known(e stats.Estimate) bool { return e.N > 0 && e.Known() }

func (p Points) span() span {
	s := nothing
	for _, points := range p.Series {
		for _, at := range points {
			s = s.with(at.Y, at.Y, at.Y)
			if known(at.Up) {
				s = s.with(at.Up.Low, at.Y, at.Up.High)
			}
		}
	}
	return s
}

func (Points) layer() layer { return over }

func (p Points) only(series []int) Mark {
	return Points{chosen(p.Series, series), p.Joined, chosen(p.Key, series)}
}

func (p Points) drawn() []stats.Estimate {
	var all []stats.Estimate
	for _, at := range slices.Concat(p.Series...) {
		all = append(all, at.Across, at.Up)
	}
	return all
}

// wide reports whether any interval is clipped by the x axis.
func (p Points) wide(across scale) bool {
	return slices.ContainsFunc(slices.Concat(p.Series...), func(at Point) bool {
		return known(at.Across) && (at.Across.Low < across.low || at.Across.High > across.high)
	})
}

func (p Points) has(series int) bool { return len(p.Series[series]) > 0 }

func (p Points) draw(a area) {
	var taken []vg.Point // points on lines and markers, which labels must avoid
	places := make([][]vg.Point, len(a.looks))
	for i, look := range a.looks {
		a.begin(look)
		var line []vg.Point
		for _, at := range p.Series[i] {
			places[i] = append(places[i], vg.Point{X: a.x(at.X), Y: a.height(at.Y)})
			line = append(line, vg.Point{X: a.x(at.X), Y: a.beyond(at.Y)})
		}
		taken = append(taken, places[i]...)
		for j, at := range p.Series[i] {
			taken = append(taken, a.whiskers(at, places[i][j])...)
		}
		if p.Joined {
			a.join(look, lineWidth*a.theme.scale, line)
			taken = append(taken, between(places[i])...)
		}
	}
	for i, look := range a.looks {
		a.begin(look)
		for j, at := range p.Series[i] {
			a.pointAt(look, at, places[i][j])
		}
	}
	const fewLines = 3
	var names []vg.Rectangle // the areas of the labels so far
	for i, look := range a.looks {
		a.begin(look)
		style := a.theme.Value
		if p.Key != nil {
			style = sized(a.theme.Panel, 0.8)
			style.Color = look.color
		}
		for j, at := range p.Series[i] {
			_, outside := a.off(at.Y)
			if outside || at.Label == "" {
				continue
			}
			placed := len(names)
			names = a.beside(style, places[i][j], at.Label, names, taken)
			if len(names) == placed && p.Key != nil && len(p.Series) <= fewLines {
				names = a.beside(style, places[i][j], at.Label, names, slices.Concat(places...))
			}
		}
	}
	a.end()
}

// pointAt draws a point with its intervals.
func (a area) pointAt(look look, of Point, at vg.Point) {
	style := draw.LineStyle{Color: look.color, Width: 1.1}
	if direction, outside := a.off(of.Y); outside {
		a.arrow(style, at.X, at.Y, 4, direction)
		return
	}
	if known(of.Up) {
		a.whisker(style, of.Up, at.X, 2.5)
	}
	if known(of.Across) {
		a.acrossAt(style, of.Across, at.Y)
	}
	look.point(a.Canvas, a.theme.Background, at, 4*a.theme.scale)
	a.value(at, look, -1, of.said(a.of))
	if of.Flagged {
		a.ring(at, 6.6*a.theme.scale)
	}
}

// whiskers returns sample points along a point's error bars.
func (a area) whiskers(of Point, at vg.Point) []vg.Point {
	var all []vg.Point
	if known(of.Up) {
		all = between([]vg.Point{{X: at.X, Y: a.height(of.Up.Low)}, {X: at.X, Y: a.height(of.Up.High)}})
	}
	if known(of.Across) {
		all = append(all, between([]vg.Point{{X: a.x(of.Across.Low), Y: at.Y}, {X: a.x(of.Across.High), Y: at.Y}})...)
	}
	return all
}

// between returns closely spaced sample points along a polyline.
func between(joined []vg.Point) []vg.Point {
	const steps = 24
	var all []vg.Point
	for i := range max(len(joined)-1, 0) {
		from, to := joined[i], joined[i+1]
		for n := 1; n < steps; n++ {
			all = append(all, from.Add(to.Sub(from).Scale(vg.Length(n)/steps)))
		}
	}
	return all
}

// beside draws a label next to a point, on a side that is free of lines, points and other
// labels. It omits the label if no side is free. It returns the areas of all labels so
// far.
func (a area) beside(style draw.TextStyle, at vg.Point, label string, names []vg.Rectangle, taken []vg.Point) []vg.Rectangle {
	width, half, labelGap := style.Width(written(style, label)), style.Font.Size*0.5, 6*a.theme.scale
	const gap = 3 // clearance from lines and points
	free := func(room vg.Rectangle) bool {
		inside := room.Min.X >= a.Min.X && room.Max.X <= a.Max.X && room.Min.Y >= a.Min.Y && room.Max.Y <= a.Max.Y
		on := func(other vg.Rectangle) bool { return overlap(room, other) }
		under := func(p vg.Point) bool {
			return p.X > room.Min.X-gap && p.X < room.Max.X+gap && p.Y > room.Min.Y-gap && p.Y < room.Max.Y+gap
		}
		return inside && !slices.ContainsFunc(names, on) && !slices.ContainsFunc(taken, under)
	}
	for _, side := range []vg.Point{{X: 1}, {X: 1, Y: -1}, {X: -1, Y: 1}, {X: 1, Y: 1}, {X: -1}, {X: -1, Y: -1}} {
		middle := vg.Point{X: at.X + side.X*(labelGap+width/2), Y: at.Y + side.Y*style.Font.Size*0.9}
		room := vg.Rectangle{Min: vg.Point{X: middle.X - width/2, Y: middle.Y - half}, Max: vg.Point{X: middle.X + width/2, Y: middle.Y + half}}
		if free(room) {
			a.theme.text(a.Canvas, style, middle.X, middle.Y, draw.XCenter, draw.YCenter, label)
			return append(names, room)
		}
	}
	return names
}

func (p Points) key(c draw.Canvas, theme Theme, look look, x, y, width vg.Length) {
	if p.Joined {
		Lines{}.key(c, theme, look, x, y, width)
		return
	}
	look.point(c, theme.Background, vg.Point{X: x + width/2, Y: y}, 4*theme.scale)
}
