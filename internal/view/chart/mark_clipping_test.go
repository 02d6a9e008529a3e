package chart

import (
	"math"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// reach returns the vertical extent of the drawing and the number of filled triangles.
func reach(c *recorder.Canvas) (low, high vg.Length, triangles int) {
	low, high = vg.Length(math.Inf(1)), vg.Length(math.Inf(-1))
	look := func(path vg.Path) {
		for _, part := range path {
			if part.Type != vg.CloseComp {
				low, high = min(low, part.Pos.Y), max(high, part.Pos.Y)
			}
		}
	}
	for _, action := range c.Actions {
		switch a := action.(type) {
		case *recorder.Stroke:
			look(a.Path)
		case *recorder.Fill:
			look(a.Path)
			if len(a.Path) == 4 && a.Path[3].Type == vg.CloseComp {
				triangles++
			}
		}
	}
	return low, high, triangles
}

// TestClippedMarksEndInArrows draws each mark with one value above a frame and
// one below it.
func TestClippedMarksEndInArrows(t *testing.T) {
	values := []float64{30, 200, 50, -100, 60}
	var estimates []stats.Estimate
	var points []Point
	for i, y := range values {
		estimates = append(estimates, stats.Estimate{Value: y, N: 1, Low: math.Inf(-1), High: math.Inf(1)})
		points = append(points, Point{X: float64(i), Y: y})
	}
	wide := []stats.Estimate{{Value: 50, Low: -100, High: 200, N: 6}}
	for name, c := range map[string]struct {
		mark   Mark
		arrows int
	}{
		"lines":     {Lines{Estimates: Estimates{estimates}}, 2},
		"intervals": {Lines{Estimates: Estimates{wide}}, 2},
		"points":    {Points{Series: [][]Point{points}, Joined: true}, 2},
		"curves":    {Curves{Series: [][]Point{points}}, 2},
		"steps":     {Curves{Series: [][]Point{points}, Stepped: true}, 2},
		"cells":     {Cells{Max: 2, X: []float64{0, 1, 2, 3, 4}, Y: []float64{-50, -20, 0, 50, 100, 150}, Counts: [][]float64{{1, 0, 1, 0, 0}, {0, 0, 0, 1, 2}, {1, 1, 0, 0, 0}, {0, 0, 0, 0, 0}}}, 3},
		"rules":     {Rules{Y: []Rule{{At: 500}, {At: 50}}}, 1},
	} {
		canvas := &recorder.Canvas{}
		frame := vg.Rectangle{Min: vg.Point{X: 100, Y: 100}, Max: vg.Point{X: 500, Y: 300}}
		x := func(x float64) vg.Length { return frame.Min.X + vg.Length(x)*100 }
		c.mark.draw(area{
			Canvas: draw.Canvas{Canvas: canvas, Rectangle: frame}, theme: Slide, looks: looksOf([]Series{{}}),
			y: scale{low: 0, high: 100}, x: x, at: func(i int) vg.Length { return x(float64(i)) }, across: scale{low: 0, high: 4}, slot: 100, of: Panel{X: &Axis{}},
		})
		const arrow = 11 // an arrow's height
		if low, high, triangles := reach(canvas); triangles != c.arrows || low < frame.Min.Y-arrow || high > frame.Max.Y+arrow {
			t.Errorf("%s: from %v to %v with %d arrows, want %d", name, low, high, triangles, c.arrows)
		}
	}
}

func TestSimplifiedLineKeepsItsShape(t *testing.T) {
	var line []vg.Point
	for i := range 300 {
		line = append(line, vg.Point{X: vg.Length(i), Y: vg.Length(50 * math.Sin(float64(i)/30))})
	}
	kept := simplified(line)
	if len(kept) > 100 || kept[0] != line[0] || kept[len(kept)-1] != line[299] {
		t.Errorf("%d points are left of 300", len(kept))
	}
	for i, n := 0, 0; i < len(line); i++ {
		for kept[n+1].X < line[i].X {
			n++
		}
		from, to := kept[n], kept[n+1]
		y := from.Y + (to.Y-from.Y)*(line[i].X-from.X)/(to.X-from.X)
		if off := math.Abs(float64(y - line[i].Y)); off > 0.3 {
			t.Fatalf("%v is %v off the line", line[i], off)
		}
	}
	var path vg.Path
	path.Move(vg.Point{})
	for _, to := range []vg.Point{{X: 640}, {X: 640, Y: 5.5}, {Y: 5.5}, {X: 1, Y: 6}} {
		path.Line(to)
	}
	if got := string(appendPath(nil, path)); got != "M0,0H640V5.5H0L1,6" {
		t.Error(got)
	}
}

// TestTopLabelsDoNotCrossLines includes events that are closer together than their labels are
// wide.
func TestTopLabelsDoNotCrossLines(t *testing.T) {
	for name, moments := range map[string][]float64{"apart": {10, 50, 90}, "near": {10, 12, 14}, "at the end": {20, 95, 99}, "many": {1, 2, 3, 4, 5, 6, 7, 8}} {
		var rules Rules
		for _, at := range moments {
			rules.X = append(rules.X, Rule{At: at, Label: "node-2 exited"})
		}
		p := Panel{Marks: []Mark{Spans{{0, 40, "create"}, {40, 100, "set"}}, rules}}
		heads := p.heads(Slide, 0, 400, func(x float64) vg.Length { return vg.Length(4 * x) })
		if want := min(len(moments), maxHeads-1) + 2; len(heads) < want {
			t.Errorf("%s: %d names, want %d", name, len(heads), want)
		}
		for i, h := range heads {
			for _, other := range heads[:i] {
				if h.row == other.row && h.left < other.right && other.left < h.right {
					t.Errorf("%s: %v stands on %v", name, h, other)
				}
				if h.ruled && h.row > other.row && other.ruled && h.at > other.left && h.at < other.right {
					t.Errorf("%s: the line of %v strikes %v through", name, h, other)
				}
			}
			if h.left < 0 || h.right > 400 {
				t.Errorf("%s: %v leaves the panel", name, h)
			}
		}
	}
}
