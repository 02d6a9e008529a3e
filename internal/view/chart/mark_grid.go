package chart

import (
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// Grid is a heat map of one value on two categorical axes, [Panel.Groups] and
// [Panel.Rows]. Each cell shows its value if there is room. A Grid belongs to no series.
type Grid struct {
	Values [][]float64 // by column, then by row; NaN is labelled as not measured
	Labels [][]string  // optional texts to show instead of the formatted values
	// Alerts follow the values, by column and then by row. Of one that does not fit, only an asterisk remains.
	Alerts Alerts
	// Unit formats the values. For [Ratio] and [Factor], the colour scale is diverging and centred on 1.
	Unit Unit
	// Low and High are the range of the colour scale, which panels may share.
	Low, High float64
	Of        string // the colour bar's label; empty hides the bar
}

// span covers the rows that have values.
func (g Grid) span() span {
	s := nothing
	for _, column := range g.Values {
		for row, value := range column {
			if !math.IsNaN(value) {
				y := float64(row)
				s = s.with(y, y, y)
			}
		}
	}
	return s
}

func (Grid) layer() layer { return standing }

func (g Grid) only([]int) Mark { return g }

// minRatio is the smallest range of a diverging scale, so that noise gets no strong colour.
const minRatio = 1.5

func (g Grid) colours() colourScale {
	s := colourScale{low: g.Low, high: g.High, diverging: g.Unit == Ratio || g.Unit == Factor, unit: g.Unit, of: g.Of}
	if s.diverging {
		s.high = max(s.high, 1/s.low, minRatio)
		s.low = 1 / s.high
	}
	return s
}

// text returns the label of a cell.
func (g Grid) text(column, row int) string {
	switch value := g.Values[column][row]; {
	case math.IsNaN(value):
		return notMeasured
	case g.Labels != nil:
		return g.Labels[column][row]
	default:
		return g.Unit.onSlide(stats.Estimate{Value: value})
	}
}

const notMeasured = "not measured"

func (g Grid) draw(a area) {
	colours := g.colours()
	size := vg.Point{X: a.slot, Y: a.Size().Y / vg.Length(max(len(a.of.Rows), 1))}
	for i, column := range g.Values {
		for row, value := range column {
			middle := vg.Point{X: a.at(i), Y: a.height(float64(row))}
			half := size.Scale(0.5).Sub(vg.Point{X: 0.5, Y: 0.5})
			cell := vg.Rectangle{Min: middle.Sub(half), Max: middle.Add(half)}
			if math.IsNaN(value) {
				fill(a.Canvas, cell, a.theme.Background)
				if !a.writeCell(middle, size, a.theme.Caption.Color, notMeasured) {
					a.writeCell(middle, size, a.theme.Caption.Color, "–")
				}
				continue
			}
			colour := colours.colour(colours.share(value))
			fill(a.Canvas, cell, colour)
			text := g.text(i, row)
			alert := g.Alerts.at(i, row)
			if alert == "" {
				a.writeCell(middle, size, inkOn(colour), text)
			} else if !a.writeCell(middle, size, inkOn(colour), text+"* "+alert) {
				a.writeCell(middle, size, inkOn(colour), text+"*")
			}
		}
	}
}

// writeCell draws a text in the middle of a cell, if it fits.
func (a area) writeCell(middle, size vg.Point, ink color.Color, text string) (fits bool) {
	style := a.theme.Value
	style.Color = ink
	lines := wrapped(style, text, size.X-4, maxTextLines)
	fits = heightOf(style, lines) <= size.Y && widest(style, strings.Fields(text)...) <= size.X-4
	if fits {
		writeLines(a.Canvas, style, middle.X, middle.Y+heightOf(style, lines)/2, draw.XCenter, lines...)
	}
	return fits
}

// inkOn returns black or white, whichever has more contrast with a colour.
func inkOn(background slide.Ink) (ink slide.Ink) {
	linear := func(v uint8) float64 { return math.Pow(float64(v)/255, 2.2) }
	for i := range ink {
		c := background.On(i == 1)
		luminance := 0.2126*linear(c.R) + 0.7152*linear(c.G) + 0.0722*linear(c.B)
		if luminance <= 0.18 {
			ink[i] = 0xffffff
		}
	}
	return ink
}

// table returns the grid's values, with the top row first.
func (g Grid) table(title string, p Panel) Values {
	v := Values{Title: title, Columns: append([]string{p.YLabel}, p.Groups...)}
	for row, name := range slices.Backward(p.Rows) {
		cells := []string{name}
		for column := range g.Values {
			cells = append(cells, format.JoinNames(g.text(column, row), g.Alerts.at(column, row)))
		}
		v.Rows = append(v.Rows, cells)
	}
	return v
}
