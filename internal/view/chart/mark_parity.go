package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg/draw"
)

// Parity is the line at 1× in a panel of ratios. It belongs to no series. If its sides have labels, these stand
// beside the panel, and the y axis counts factors in both directions, so that 0.5 reads 2×.
type Parity struct{ Above, Below string }

func (Parity) span() span { return nothing }

func (Parity) layer() layer { return standing }

func (p Parity) only([]int) Mark { return p }

func (Parity) draw(a area) {
	if _, outside := a.off(1); !outside {
		a.StrokeLine2(draw.LineStyle{Color: a.theme.Axis, Width: 1.5}, a.Min.X, a.height(1), a.Max.X, a.height(1))
	}
}

// sides returns the labels of a panel's [Parity], the upper one first, or nil if it has none.
func (p Panel) sides() []string {
	parity, _ := firstMark[Parity](p)
	if parity == (Parity{}) {
		return nil
	}
	return []string{"↑ " + parity.Above, "↓ " + parity.Below}
}

func (p Panel) hasParity() bool {
	_, found := firstMark[Parity](p)
	return found
}

// roundRatios holds the possible ticks above and below 1×, the roundest first.
var roundRatios = [][2]float64{
	{1000, 0.001}, {100, 0.01}, {10, 0.1}, {2, 0.5}, {5, 0.2}, {1.5, 0.7}, {3, 0.3}, {20, 0.05}, {50, 0.02}, {1.2, 0.8}, {1.1, 0.9},
}

// parityScale returns a scale that covers 1× and a range, with room for a tick on each side that the
// range reaches. The ticks of a `mirrored` scale are round factors in both directions.
func parityScale(low, high float64, log, mirrored bool, ticks int) scale {
	const minReach, labelShare, margin = 0.1, 0.4, 0.08 // of logarithms
	up, down := max(math.Log(high), 0), max(-math.Log(low), 0)
	neededReach := max(minReach, labelShare*up, labelShare*down)
	if up > 0 || down == 0 {
		up = max(up, neededReach)
	}
	if down > 0 {
		down = max(down, neededReach)
	}
	pad := margin * (up + down)
	s := scale{low: math.Exp(-down - pad), high: math.Exp(up + pad), log: log}
	s.ticks = []float64{1}
	for _, pair := range roundRatios {
		if mirrored {
			pair[1] = 1 / pair[0]
		}
		for _, at := range pair {
			crowds := func(other float64) bool { return math.Abs(s.share(at)-s.share(other)) < 0.5/float64(ticks) }
			if at >= s.low && at <= s.high && !slices.ContainsFunc(s.ticks, crowds) {
				s.ticks = append(s.ticks, at)
			}
		}
	}
	slices.Sort(s.ticks)
	return s
}
