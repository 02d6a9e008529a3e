package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// colourScale maps values to colours. It is logarithmic if all its values are positive.
type colourScale struct {
	low, high float64
	diverging bool // 1 is in the middle, and has a neutral colour
	unit      Unit
	of        string // the label of the colour bar; empty hides the bar
}

// share returns a value's position on the scale, from 0 to 1.
func (s colourScale) share(value float64) float64 {
	if !(s.low < s.high) {
		return 0.5
	}
	return float64(scale{low: s.low, high: s.high, log: s.low > 0}.at(value, 0, 1))
}

// colour returns the colour at a position on the scale.
func (s colourScale) colour(share float64) slide.Ink {
	if s.diverging {
		return blend(slide.Inks.Ratios, share)
	}
	return blend(slide.Inks.Heat, share)
}

// blend interpolates between evenly spaced colours, for a fraction between 0 and 1.
func blend(stops []slide.Ink, share float64) slide.Ink {
	at := min(max(share, 0), 1) * float64(len(stops)-1)
	i := min(int(at), len(stops)-2)
	return stops[i].Mixed(stops[i+1], at-float64(i))
}

// colourBars is the legend of a heat map: one bar for each distinct colour scale. It is above
// the panels, so it does not depend on their number or size.
type colourBars struct {
	scales []colourScale
	at     []vg.Point // the offset of each bar's label, rightwards and downwards
	style  draw.TextStyle
}

// Distances in a colour bar, as multiples of the font size.
const (
	barWidth = 9
	barGap   = 0.4
)

func (f Figure) colourBars(theme Theme, width vg.Length) colourBars {
	b := colourBars{style: theme.Value}
	var next vg.Point
	for _, p := range f.Panels {
		for _, m := range p.Marks {
			of, ok := m.(interface{ colours() colourScale })
			if !ok {
				continue
			}
			s := of.colours()
			if s.of == "" || !(s.low < s.high) || slices.Contains(b.scales, s) {
				continue
			}
			before, after := b.labels(s, width)
			needs := b.style.Width(before+after) + (barWidth+2*barGap)*b.style.Font.Size
			if next.X > 0 && next.X+needs > width {
				next = vg.Point{Y: next.Y + b.line()}
			}
			b.scales, b.at = append(b.scales, s), append(b.at, next)
			next.X += needs + theme.Gap
		}
	}
	return b
}

// labels returns the texts before and after a bar.
func (b colourBars) labels(s colourScale, width vg.Length) (before, after string) {
	before, after = ": "+s.unit.measured(s.low), s.unit.measured(s.high)
	if s.unit == Count && s.low == 1 {
		before = ": 1"
	}
	if s.unit == Factor {
		before = ": reversed " + after
	}
	room := width - b.style.Width(before+after) - (barWidth+2*barGap)*b.style.Font.Size
	return elided(b.style, s.of, room) + before, after
}

func (b colourBars) line() vg.Length { return b.style.Font.Size * 1.5 }

func (b colourBars) height() vg.Length {
	if len(b.at) == 0 {
		return 0
	}
	return b.at[len(b.at)-1].Y + b.line() + labelGap
}

func (b colourBars) draw(area draw.Canvas, y vg.Length) {
	const steps = 31
	size := b.style.Font.Size
	for i, s := range b.scales {
		before, after := b.labels(s, area.Size().X)
		left, middle := area.Min.X+b.at[i].X, y-b.at[i].Y-b.line()/2
		top := middle + pitch(b.style)/2
		writeLines(area, b.style, left, top, draw.XLeft, before)
		left += b.style.Width(before) + barGap*size
		right := left + barWidth*size
		for step := range steps { // each step covers the rest of the bar, which avoids hairline gaps
			from := vg.Point{X: left + (right-left)*vg.Length(step)/steps, Y: middle - size*0.4}
			fill(area, vg.Rectangle{Min: from, Max: vg.Point{X: right, Y: middle + size*0.4}}, s.colour(float64(step)/(steps-1)))
		}
		writeLines(area, b.style, right+barGap*size, top, draw.XLeft, after)
	}
}
