package chart

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// Boxes is a horizontal box plot, indexed by series and then by place. A box spans the first to the
// third quartile, with a line at the median, and whiskers.
type Boxes struct{ Boxes [][]Box }

// Box is one box of a box plot. It is not drawn if N is 0.
type Box struct {
	Low, Q1, Median, Q3, High float64   // whiskers and quartiles
	Beside                    []float64 // individual values, drawn as dots
	N                         int       // number of values
	Alert                     string    // see [Bars.Alerts]
}

func (b Boxes) span() span {
	s := nothing
	for _, series := range b.Boxes {
		for _, box := range series {
			if box.N == 0 {
				continue
			}
			s = s.with(box.Low, box.Q1, box.Q3).with(box.Q1, box.Q3, box.High)
		}
	}
	return s
}

func (Boxes) layer() layer { return over }

func (b Boxes) only(series []int) Mark { return Boxes{chosen(b.Boxes, series)} }

func (b Boxes) has(series int) bool {
	return slices.ContainsFunc(b.Boxes[series], func(box Box) bool { return box.N > 0 })
}

func (Boxes) draw(area) {} // see [rowMark]

func (b Boxes) asBars() Bars {
	medians := make(Estimates, len(b.Boxes))
	alerts := make(Alerts, len(b.Boxes))
	for i, boxes := range b.Boxes {
		for _, box := range boxes {
			medians[i] = append(medians[i], stats.Estimate{Value: box.Median, N: box.N})
			alerts[i] = append(alerts[i], box.Alert)
		}
	}
	return Bars{Estimates: medians, Alerts: alerts}
}

func (b Boxes) bar(series, place int, unit Unit, on scale) (slide.Bar, string) {
	box := b.Boxes[series][place]
	return slide.Bar{
		Shape: slide.Box, Length: on.share(box.Median),
		Low: on.share(box.Low), High: on.share(box.High),
		Q1: on.share(box.Q1), Q3: on.share(box.Q3),
		Runs: on.shares(box.Beside),
		Text: unit.onSlide(stats.Estimate{Value: box.Median}),
	}, box.said(unit)
}
