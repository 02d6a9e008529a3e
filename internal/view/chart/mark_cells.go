package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// Cells is a heat map of counts on a logarithmic colour scale, with a colour bar above the
// panels. It belongs to no series. For a few cells with printed values, see [Grid].
type Cells struct {
	X, Y   []float64   // ascending column and row edges
	Counts [][]float64 // by column, then by row; 0 is not drawn
	Max    float64     // the count for the strongest colour
	Of     string      // the colour bar's unit; empty hides the bar
}

func (c Cells) span() span {
	s := nothing
	isCounted := func(column []float64) bool { return slices.Max(column) > 0 }
	if slices.ContainsFunc(c.Counts, isCounted) {
		for _, y := range c.Y {
			s = s.with(y, y, y)
		}
	}
	return s
}

func (Cells) layer() layer { return standing }

func (c Cells) only([]int) Mark { return c }

// heats is the number of colour levels.
const heats = 16

func (c Cells) draw(a area) {
	out := leaving{area: a, style: draw.LineStyle{Color: a.theme.Axis}}
	var alike [heats]vg.Path // one path per colour level
	for i, column := range c.Counts {
		left, right := a.x(c.X[i]), a.x(c.X[i+1])
		for j := 0; j < len(column); j++ {
			if column[j] <= 0 {
				continue
			}
			heat, first := c.heat(column[j]), j
			for j+1 < len(column) && column[j+1] > 0 && c.heat(column[j+1]) == heat {
				j++
			}
			bottom, top := a.height(c.Y[first]), a.height(c.Y[j+1])
			if bottom == top { // the cells are outside the axis range
				out.add((left+right)/2, (c.Y[first]+c.Y[j+1])/2)
				continue
			}
			const overlap = 0.6 // neighbours overlap by more than a pixel to avoid hairline gaps
			bottomLeft := vg.Point{X: left, Y: bottom}
			topRight := vg.Point{X: min(right+overlap, a.Max.X), Y: min(top+overlap, a.Max.Y)}
			addRectangle(&alike[heat], vg.Rectangle{Min: bottomLeft, Max: topRight})
		}
	}
	out.end()
	for heat, cells := range alike {
		if len(cells) > 0 {
			a.SetColor(blend(slide.Inks.Heat, float64(heat)/(heats-1)))
			a.Fill(cells)
		}
	}
}

func (c Cells) colours() colourScale {
	return colourScale{low: 1, high: c.Max, of: c.Of}
}

func (c Cells) heat(n float64) int {
	return int(math.Round(min(max(shareOf(n, c.Max), 0), 1) * (heats - 1)))
}

func addRectangle(to *vg.Path, r vg.Rectangle) {
	to.Move(r.Min)
	to.Line(vg.Point{X: r.Max.X, Y: r.Min.Y})
	to.Line(r.Max)
	to.Line(vg.Point{X: r.Min.X, Y: r.Max.Y})
	to.Close()
}

// shareOf returns the position of n between 1 and maxCount, on a logarithmic scale.
func shareOf(n, maxCount float64) float64 {
	if maxCount <= 1 {
		return 1
	}
	return math.Log(max(n, 1)) / math.Log(maxCount)
}
