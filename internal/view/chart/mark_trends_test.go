package chart

import (
	"slices"
	"testing"

	"gonum.org/v1/plot/vg"
)

func TestEnvelopeKeepsOutliersAndEnds(t *testing.T) {
	var line []vg.Point
	for i := range 1000 {
		line = append(line, vg.Point{X: vg.Length(i) / 10, Y: vg.Length(i % 7)})
	}
	line[500].Y = 90
	line[501].Y = -90
	kept := envelope(line)
	for _, i := range []int{0, 500, 501, 999} {
		if !slices.Contains(kept, line[i]) || len(kept) > 150 {
			t.Errorf("want point %d among at most 150, got %v", i, kept)
		}
	}
}
