package chart

import (
	"slices"
	"testing"
)

func TestParityScaleHasATickOnEachSideThatItReaches(t *testing.T) {
	for _, r := range [][2]float64{{1.5, 2.1}, {0.7, 2.1}, {0.2, 0.3}, {0.99, 1.01}, {1, 1}, {30, 400}} {
		s := parityScale(r[0], r[1], true, true, 3)
		above := s.ticks[len(s.ticks)-1] > 1
		below := s.ticks[0] < 1
		if s.low >= min(r[0], 1) || s.high <= max(r[1], 1) || !slices.Contains(s.ticks, 1) || r[1] > 1 && !above || r[0] < 1 && !below {
			t.Errorf("%v gets %+v", r, s)
		}
	}
}

func TestARatioIsMirroredOnlyIfItsSidesHaveLabels(t *testing.T) {
	for parity, want := range map[Parity]string{{}: "0.8×", {Above: "a higher", Below: "b higher"}: "1.2×"} {
		p := Panel{Y: Scale{Unit: Ratio, Log: true}, Marks: []Mark{parity, Points{Series: [][]Point{{{Y: 0.79}, {Y: 1}}}}}}
		s := p.scale(3)
		got := p.tick(s, s.ticks[0])
		beside := p.endLabels(Slide, nil, nil)
		if got != want || (len(beside) == 2) != (parity.Above != "") {
			t.Errorf("%+v: the lowest tick is %s, and %d labels stand beside the panel", parity, got, len(beside))
		}
	}
}
