package chart

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/benchctl/benchctl/internal/model/stats"
)

func TestSegmentCrossesRectangle(t *testing.T) {
	box := vg.Rectangle{Min: vg.Point{X: 10, Y: 10}, Max: vg.Point{X: 20, Y: 14}}
	for name, c := range map[string]struct {
		x0, y0, x1, y1, reach vg.Length
		want                  bool
	}{
		"through, with both ends outside": {15, 0, 16, 30, 0, true},
		"past a corner":                   {0, 12, 12, 24, 0, false},
		"ends before it":                  {0, 12, 9, 12, 0, false},
		"thick":                           {0, 15, 30, 15, 2, true},
		"a point inside":                  {12, 12, 12, 12, 0, true},
	} {
		if got := (segment{vg.Point{X: c.x0, Y: c.y0}, vg.Point{X: c.x1, Y: c.y1}, c.reach}).crosses(box); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// TestChangeLabelsAvoidLines checks the labels against the strokes that the canvas received.
func TestChangeLabelsAvoidLines(t *testing.T) {
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 1))
		points, series := []int{12, 40, 365}[seed%3], seriesOf(three, []string{"3 nodes"})
		axis, at := &Axis{Unit: Date}, 4+random.IntN(points-7)
		for i := range points {
			axis.Places = append(axis.Places, float64(i)*day.Seconds())
		}
		var trends Trends
		var levels Levels
		for s := range series {
			before := 1000 * float64(s+1)
			after := before * (0.6 + random.Float64())
			values := make([]stats.Estimate, points)
			for i := range values {
				values[i] = estimate([]float64{before, after}[min(i/at, 1)]*(1+0.03*random.NormFloat64()), math.Inf(1)) // a history has no whiskers
			}
			trends.Estimates = append(trends.Estimates, values)
			levels = append(levels, []Level{{Place: at, Value: before}, {Place: at, Value: after, Label: fmt.Sprintf("+%d0 %%", s+1)}})
		}
		panel := Panel{X: axis, Marks: []Mark{levels, trends}}
		canvas := &recorder.Canvas{}
		inside := Figure{Series: series, Panels: []Panel{panel}}.arranged(SlidePreset, vg.Point{X: 1184, Y: 500}).tiles[0].draw(draw.NewCanvas(canvas, 1100, 480), SlidePreset)
		labels := levels.labels(inside)
		if len(labels) != len(series) {
			t.Errorf("seed %d: %d labels", seed, len(labels))
		}
		for _, p := range strokedPoints(canvas, inside) {
			for _, label := range labels {
				if overlap(label.Rectangle, vg.Rectangle{Min: p, Max: p}) {
					t.Fatalf("seed %d: a line runs through %q at %v", seed, label.text, p)
				}
			}
		}
	}
}

// strokedPoints samples all straight strokes except the grid lines, which labels cover.
func strokedPoints(canvas *recorder.Canvas, inside area) (all []vg.Point) {
	for _, action := range canvas.Actions {
		stroke, ok := action.(*recorder.Stroke)
		if !ok || stroke.Path[0].Pos.X == inside.Min.X {
			continue
		}
		for i, to := range stroke.Path {
			if to.Type != vg.LineComp {
				continue
			}
			from := stroke.Path[i-1].Pos
			along := to.Pos.Sub(from)
			for step, n := 0.0, math.Hypot(along.X.Points(), along.Y.Points()); step < n; step++ {
				all = append(all, from.Add(along.Scale(vg.Length(step/n))))
			}
		}
	}
	return all
}
