package chart

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/stats"
)

func TestPicturesShowEverySeriesInEveryPanelOnce(t *testing.T) {
	for name, c := range map[string]struct{ stores, setups, panels, columns, pictures int }{
		"within the limits":     {3, 2, 6, 3, 1},
		"small multiples":       {4, 3, 2, 0, 1},
		"a picture per setup":   {4, 3, 4, 2, 3},
		"too many stores":       {13, 1, 1, 0, 3},
		"too many of one store": {1, 10, 4, 0, 2},
		"whole rows":            {2, 1, 8, 4, 2},
		"series and panels":     {7, 1, 7, 0, 4},
	} {
		t.Run(name, func(t *testing.T) {
			f := Figure{Title: "title", Columns: c.columns}
			for i := range c.stores * c.setups {
				store := fmt.Sprint("store", i/c.setups)
				f.Series = append(f.Series, Series{Words: []string{store, fmt.Sprint("setup", i%c.setups)}, Store: store})
			}
			left := map[float64]bool{}
			for p := range c.panels {
				var lines Lines
				for i := range f.Series {
					value := float64(100*p + i + 1)
					left[value] = true
					lines.Estimates = append(lines.Estimates, []stats.Estimate{{Value: value, Low: value, High: value, N: 6}})
				}
				f.Panels = append(f.Panels, Panel{Groups: []string{"x"}, Marks: []Mark{lines}})
			}
			pictures := f.Pictures()
			if len(pictures) != c.pictures {
				t.Errorf("%d pictures, want %d", len(pictures), c.pictures)
			}
			for _, picture := range pictures {
				if err := picture.Render(io.Discard, SVG, SlidePreset); err != nil || len(picture.Panels) > 6 {
					t.Errorf("%s has %d panels: %v", picture.Title, len(picture.Panels), err)
				}
				for _, p := range picture.Panels {
					lines := p.Marks[0].(Lines).Estimates
					for i, line := range lines {
						value := line[0].Value
						if store := f.Series[int(value)%100-1].Store; !left[value] || i >= 6 || picture.seriesOf(p)[i].Store != store {
							t.Errorf("%s: line %d of %d has the value %g of %s", picture.Title, i, len(lines), value, store)
						}
						delete(left, value)
					}
				}
			}
			if len(left) > 0 {
				t.Errorf("not shown: %v", left)
			}
		})
	}
}

func TestTicksOfAnAxisHaveOneUnit(t *testing.T) {
	for _, c := range []struct {
		unit  Unit
		ticks []float64
		want  string
	}{
		{Time, []float64{2e5, 5e5, 1e6, 2e6}, "0.2 ms|0.5 ms|1 ms|2 ms"},
		{Time, []float64{1e4, 1e5, 5e5}, "10 µs|100 µs|500 µs"},
		{Time, []float64{1e3, 1e6, 1e9}, "0.001 ms|1 ms|1,000 ms"},
		{Time, []float64{0, 5e8, 1e9}, "0|0.5 s|1 s"},
		{Bytes, []float64{0, 256000, 500000}, "0|256,000 B|500,000 B"},
		{Bytes, []float64{5e5, 2e6}, "0.477 MiB|1.91 MiB"},
	} {
		var got []string
		for _, x := range c.ticks {
			got = append(got, c.unit.roundLabels(c.ticks)(x))
		}
		if !slices.Equal(got, strings.Split(c.want, "|")) {
			t.Errorf("%v: %q, want %s", c.ticks, got, c.want)
		}
	}
}

func TestPicturesDivideTheLinesOfOneRun(t *testing.T) {
	const operations, nodes = 4, 8
	var f Figure
	load, usage := make([][]Point, operations+nodes), make([][]Point, operations+nodes)
	for i := range operations + nodes {
		s, line := Series{Words: []string{fmt.Sprint("series ", i)}}, []Point{{X: 0, Y: 1}, {X: 1, Y: float64(i + 1)}}
		if i < operations {
			s.Hue, load[i] = i+1, line
		} else {
			usage[i] = line
		}
		f.Series = append(f.Series, s)
	}
	for _, marks := range [][]Mark{{Curves{Series: load}}, {Curves{Series: load, Thin: true}, Curves{Series: load}}, {Curves{Series: usage}}, {Curves{Series: usage}}} {
		f.Panels = append(f.Panels, Panel{X: &Axis{High: 1}, Marks: marks})
	}
	var lines []int
	for _, picture := range f.Pictures() {
		if err := picture.Render(io.Discard, SVG, SlidePreset); err != nil || len(picture.Panels) > maxPanels {
			t.Errorf("%d panels: %v", len(picture.Panels), err)
		}
		for _, p := range picture.Panels {
			n := 0
			for i := range picture.seriesOf(p) {
				n += p.linesOf(i)
			}
			lines = append(lines, n)
		}
	}
	if want := []int{4, 4, 4, 4, 4, 4, 4}; !slices.Equal(lines, want) {
		t.Errorf("lines by panel: %v, want %v", lines, want)
	}
}

func TestPicturesDoNotFlattenSmallValues(t *testing.T) {
	for name, panels := range map[string]int{"small multiples": 1, "a picture each": maxPanels} {
		var f Figure
		var values Estimates
		for _, size := range []float64{1000, 10} {
			for _, store := range []string{"a", "b", "c", "d"} {
				f.Series = append(f.Series, Series{Words: []string{store, fmt.Sprint("size ", size)}, Store: store})
				values = append(values, []stats.Estimate{{Value: size, Low: size, High: size, N: 6}})
			}
		}
		f.Panels = slices.Repeat([]Panel{{Groups: []string{"set"}, Marks: []Mark{Lines{Estimates: values}}}}, panels)
		for _, picture := range f.Pictures() {
			for _, p := range picture.Panels {
				if y := p.scale(5); y.high > 2*p.span().high {
					t.Errorf("%s: the axis ends at %v for values up to %v", name, y.high, p.span().high)
				}
			}
		}
	}
}

func TestNarrowAxisKeepsTwoTicks(t *testing.T) {
	a := Axis{Unit: Time, Log: true, Low: 1.1e6, High: 35e6}
	if ticks := a.named(a.scale(), a.placing(0, 110), Page.Label.Width); len(ticks) < 2 {
		t.Error(ticks)
	}
}
