package slide

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestLawNoLineCrossesTheLabelOfATarget(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	f := frame{left: 100, top: 200, right: 1000, bottom: 570}
	for range 300 {
		p := Plot{Limit: &Rule{At: random.Float64()}}
		for range 1 + random.IntN(6) {
			p.Lines = append(p.Lines, Line{Points: []Point{{X: 0, Y: random.Float64()}, {X: 1, Y: random.Float64()}}})
		}
		label := p.placeLimit(f, 170)
		for _, l := range p.Lines {
			for at := 0.0; at <= 1; at += 0.002 {
				x := f.x(at)
				y := f.y((1-at)*l.Points[0].Y + at*l.Points[1].Y)
				if x > label.left && x < label.right && y > label.top && y < label.bottom {
					t.Fatalf("%v crosses the label at %v", l.Points, label)
				}
			}
		}
		if len(p.Lines) == 1 && min(f.y(p.Limit.At)-label.bottom, label.top-f.y(p.Limit.At)) < -3*lineHeight {
			t.Errorf("the label at %v is far from its rule at %g", label, f.y(p.Limit.At))
		}
	}
}

func TestALineThatEndsEarlySaysWhere(t *testing.T) {
	p := Plot{X: []Rule{{At: 0, Label: "1×"}, {At: 0.5, Label: "2×"}, {At: 1, Label: "4×"}}}
	for want, points := range map[string][]Point{
		"5 ms":           {{X: 0}, {X: 0.5, Y: math.NaN()}, {X: 1}},
		"5 ms at 1×":     {{X: 0}},
		"5 ms at 2×":     {{X: 0}, {X: 0.5}, {X: 1, Y: math.NaN()}},
		"5 ms before 4×": {{X: 0}, {X: 0.7}},
	} {
		got := p.endText(Line{Text: "5 ms", Points: points})
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
