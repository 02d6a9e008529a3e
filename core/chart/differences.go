package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/core/stats"
)

// Differences draws each series' difference and its confidence interval around a line that
// marks no difference. A marker is filled if its entry in the Shown field is set, and
// hollow otherwise.
type Differences struct {
	Estimates
	Zero  float64 // the value that means no difference
	Shown Flags
	Worse Flags // drawn with a ring
	// Margin is the equivalence margin. It is drawn as two dashed lines at this distance
	// from Zero, unless it is 0.
	Margin float64
}

func (d Differences) span() span {
	s := d.Estimates.span()
	if s.empty {
		return s
	}
	return s.with(d.Zero, d.Zero-d.Margin, d.Zero).with(d.Zero, d.Zero+d.Margin, d.Zero)
}

func (Differences) layer() layer { return over }

func (d Differences) only(series []int) Mark {
	return Differences{d.Estimates.only(series), d.Zero, chosen(d.Shown, series), chosen(d.Worse, series), d.Margin}
}

func (d Differences) draw(a area) {
	zero := a.height(d.Zero)
	a.StrokeLine2(draw.LineStyle{Color: a.theme.Axis, Width: 1.4}, a.Min.X, zero, a.Max.X, zero)
	if d.Margin > 0 {
		for _, y := range []vg.Length{a.height(d.Zero - d.Margin), a.height(d.Zero + d.Margin)} {
			a.StrokeLine2(draw.LineStyle{Color: a.theme.Axis, Width: 0.8, Dashes: []vg.Length{4, 3}}, a.Min.X, y, a.Max.X, y)
		}
	}
	width := min(a.slot*0.86/vg.Length(max(len(a.looks), 1)), 90*max(a.theme.scale, 1))
	begin := -width * vg.Length(len(a.looks)) / 2
	style, valued := d.values(a, width)
	radius := min(4.2*a.theme.scale, max(width*0.4, 2))
	labelGap := radius + 5 // label distance from the marker's centre, clear of a ring
	aside := d.widest(a, style)+2*labelGap <= width && d.widest(a, style)+labelGap <= a.slot/2
	for i, look := range a.looks {
		a.begin(look)
		for j, e := range d.Estimates[i] {
			if e.N == 0 {
				continue
			}
			x := a.at(j) + begin + width*(vg.Length(i)+0.5)
			look.open = !d.Shown.at(i, j)
			a.point(look, e, x, radius)
			y := a.height(e.Value)
			a.value(vg.Point{X: x, Y: y}, look, j, a.unit.estimated(e))
			if d.Worse.at(i, j) {
				a.ring(vg.Point{X: x, Y: y}, radius+2.6)
			}
			switch {
			case aside:
				a.drawOnBackground(style, x+labelGap, y-style.Font.Size/2, draw.XLeft, a.unit.brief(e.Value))
			case valued:
				a.said(style, e, x, radius, e.Value < d.Zero)
			}
		}
	}
	a.end()
}

// said draws a difference's label above its error bar, or below the error bar if `below`
// is set. If there is no room below, the label is drawn next to the marker and covers part
// of the error bar.
func (a area) said(style draw.TextStyle, e stats.Estimate, x, radius vg.Length, below bool) {
	marker, text := a.height(e.Value), a.unit.brief(e.Value)
	top, bottom := marker+radius, marker-radius
	if e.Known() {
		top, bottom = max(top, a.height(e.High)), min(bottom, a.height(e.Low))
	}
	y := top + a.clearance(e)
	if below {
		if under := bottom - 3 - style.Font.Size; under >= a.Min.Y {
			y = under
		} else if near := marker + radius + 3; near+style.Font.Size < top {
			a.drawOnBackground(style, x, near, draw.XCenter, text)
			return
		}
	}
	a.theme.text(a.Canvas, style, x, y, draw.XCenter, draw.YBottom, text)
}

// values returns the largest text style in which every label fits above its marker, and
// whether such a style exists.
func (d Differences) values(a area, width vg.Length) (style draw.TextStyle, valued bool) {
	for _, scale := range []vg.Length{1, 0.9, 0.8} {
		style = sized(a.theme.Value, scale)
		if d.widest(a, style) <= width-4 {
			return style, true
		}
	}
	return style, false
}

// widest returns the width of the widest label in a style.
func (d Differences) widest(a area, style draw.TextStyle) vg.Length {
	widest := vg.Length(0)
	for _, e := range slices.Concat(d.Estimates...) {
		if e.N > 0 {
			widest = max(widest, style.Width(a.unit.brief(e.Value)))
		}
	}
	return widest
}

func (Differences) key(c draw.Canvas, theme Theme, look look, x, y, width vg.Length) {
	look.open = false
	look.point(c, theme.Background, vg.Point{X: x + width/2, Y: y}, 4*theme.scale)
}
