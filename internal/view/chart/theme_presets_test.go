package chart

import (
	"math"
	"strings"
	"testing"
)

var presetsOfTests = map[string]Theme{"slide": Slide, "column": ColumnPreset}

// drawnTexts draws a figure and returns its texts. It checks that the texts do not overlap
// and stay inside the figure.
func drawnTexts(t *testing.T, name string, f Figure, theme Theme) []box {
	t.Helper()
	page, err := f.stacked(theme)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	if theme.sized && page.height != theme.Height {
		t.Errorf("%s: the height has changed to %v", name, page.height)
	}
	theme.Height = page.height
	canvas := &boxes{}
	page.paint(canvas)
	canvas.check(t, name, theme)
	return canvas.all
}

func joinedTexts(all []box) string {
	var words []string
	for _, b := range all {
		words = append(words, b.text)
	}
	return strings.Join(words, " ")
}

func gridFigure(unit Unit) Figure {
	grid := Grid{Values: [][]float64{{0.5, 1, 1.04}, {1.43, math.NaN(), 4}}, Unit: unit, Low: 0.5, High: 4, Of: "etcd relative to zookeeper"}
	panel := Panel{YLabel: "value size", Groups: []string{"10", "90"}, Rows: []string{"16 B", "1 KiB", "64 KiB"}, Marks: []Mark{grid}}
	return Figure{Title: "Throughput", XLabel: "reads", Panels: []Panel{panel}}
}

func TestPresetsShowWholeTexts(t *testing.T) {
	long := hardCases()["six-bars"]
	long.Title = strings.Repeat("etcd writes 1.43× as fast as ZooKeeper, ", 5) + "on three nodes"
	long.Subtitle = strings.Repeat("3 nodes, 10 threads, median of 6 runs; ", 10) + "closed loop"
	missing := hardCases()["six-bars"]
	missing.Series = missing.Series[:2]
	missing.Panels[0].Marks = []Mark{Bars{Estimates: Estimates{{estimate(12, 0.1), {}, {}}, {estimate(7, 0.1), {N: 1}, Endless(3)}}}}
	heat, last := Figure{Title: "Latency over time"}, ""
	for _, s := range seriesOf(three, []string{"1 node", "3 nodes"}, []string{"1 thread", "10 threads", "50 threads"}) {
		cells := Cells{X: []float64{0, 1}, Y: []float64{1, 2}, Counts: [][]float64{{40}}, Max: 750, Of: "operations"}
		last = s.Name()
		heat.Panels = append(heat.Panels, Panel{Title: last, X: &Axis{High: 1}, Marks: []Mark{cells}})
	}
	for name, c := range map[string]struct {
		figure Figure
		want   []string
	}{
		"long titles": {long, []string{long.Title, long.Subtitle}},
		"missing bar": {missing, []string{"not measured", "12.0", "not recovered"}},
		"heat maps":   {heat, []string{last, "operations: 1 750"}},
		"grid":        {gridFigure(Ratio), []string{"1.04×", "not measured", "64 KiB", "zookeeper: 0.250× 4.00×"}},
	} {
		for preset, theme := range presetsOfTests {
			got := joinedTexts(drawnTexts(t, name+", "+preset, c.figure, theme))
			for _, want := range c.want {
				if !strings.Contains(got, want) || strings.Contains(got, ellipsis) {
					t.Errorf("%s, %s: want %q and nothing cut in %q", name, preset, want, got)
				}
			}
		}
	}
}

func TestRatioColoursAreCentredOnOne(t *testing.T) {
	s := gridFigure(Ratio).Panels[0].Marks[0].(Grid).colours()
	for value, want := range map[float64]float64{0.25: 0, 0.5: 0.25, 1: 0.5, 2: 0.75, 4: 1} {
		if got := s.share(value); math.Abs(got-want) > 1e-9 {
			t.Errorf("%v is at %v of the scale, want %v", value, got, want)
		}
	}
}
