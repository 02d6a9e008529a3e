package chart

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
)

// drawnLive renders a figure as an interactive SVG.
func drawnLive(t *testing.T, f Figure, theme Theme) string {
	t.Helper()
	var b bytes.Buffer
	if err := f.RenderLive(&b, new(bytes.Buffer), theme); err != nil {
		t.Fatal(err)
	}
	for d := xml.NewDecoder(bytes.NewReader(b.Bytes())); ; {
		if _, err := d.Token(); errors.Is(err, io.EOF) {
			return b.String()
		} else if err != nil {
			t.Fatal(err)
		}
	}
}

func TestInteractiveSVGTagsSeriesAndValues(t *testing.T) {
	series := []Series{{Words: []string{"etcd", "1 node"}, Store: "etcd"}, {Words: []string{"ZooKeeper <b>", "3 nodes"}, Store: "zookeeper"}}
	values := Estimates{{estimate(10, 0.1), {}}, {estimate(20, 0.1), estimate(30, 0.1)}}
	points := [][]Point{{{X: 10, Y: 20, Label: "1 thread"}}, {{X: 40, Y: 50}}}
	boxes := [][]Box{{{Low: 1, Q1: 2, Median: 3, Q3: 4, High: 5, N: 6}, {}}, {{}, {}}}
	groups, axis := []string{"create", "set"}, &Axis{Places: []float64{1, 10}}
	for name, c := range map[string]struct {
		panel  Panel
		values []string
		parts  []string // the series that have drawn elements
	}{
		"bars":            {Panel{YLabel: "ops/s", Groups: groups, Marks: []Mark{Bars{Estimates: values}}}, []string{"ops/s · etcd, 1 node · create: 10.0 [9.00, 11.0]", "ops/s · ZooKeeper &lt;b&gt;, 3 nodes · create: 20.0 [18.0, 22.0]", "ops/s · ZooKeeper &lt;b&gt;, 3 nodes · set: 30.0 [27.0, 33.0]"}, []string{"0", "1"}},
		"lines":           {Panel{Title: "all", YLabel: "ops/s", X: axis, Marks: []Mark{Lines{Estimates: values}}}, []string{"all, ops/s · etcd, 1 node · 1: 10.0 [9.00, 11.0]", "all, ops/s · ZooKeeper &lt;b&gt;, 3 nodes · 1: 20.0 [18.0, 22.0]", "all, ops/s · ZooKeeper &lt;b&gt;, 3 nodes · 10: 30.0 [27.0, 33.0]"}, []string{"0", "1"}},
		"points":          {Panel{YLabel: "p99", X: &Axis{High: 50}, Marks: []Mark{Points{Series: points}}}, []string{"p99 · etcd, 1 node: 1 thread, 20.0 at 10.0", "p99 · ZooKeeper &lt;b&gt;, 3 nodes: 50.0 at 40.0"}, []string{"0", "1"}},
		"curves":          {Panel{X: &Axis{High: 50}, Marks: []Mark{Curves{Series: points}}}, nil, []string{"0", "1"}},
		"measured curves": {Panel{YLabel: "p99", X: &Axis{High: 50}, Marks: []Mark{Curves{Series: points, Tooltips: true}}}, []string{"p99 · etcd, 1 node: 1 thread, 20.0 at 10.0", "p99 · ZooKeeper &lt;b&gt;, 3 nodes: 50.0 at 40.0"}, []string{"0", "1"}},
		"boxes":           {Panel{YLabel: "p99", Groups: groups, Marks: []Mark{Boxes{Boxes: boxes}}}, []string{"p99 · etcd, 1 node · create: 3.00, IQR [2.00, 4.00], whiskers [1.00, 5.00]"}, []string{"0"}},
	} {
		picture := drawnLive(t, Figure{Title: "T", Subtitle: "s", Series: series, Panels: []Panel{c.panel}}, Page)
		if strings.Contains(picture, "style=") || strings.Contains(picture, "<metadata") {
			t.Errorf("%s: a style or metadata stands in a page", name)
		}
		var got []string
		for _, m := range regexp.MustCompile(`<circle data-value="\d" [^>]*><title>([^<]*)</title>`).FindAllStringSubmatch(picture, -1) {
			got = append(got, m[1])
		}
		if strings.Join(got, "\n") != strings.Join(c.values, "\n") {
			t.Errorf("%s has the values\n%s\nwant\n%s", name, strings.Join(got, "\n"), strings.Join(c.values, "\n"))
		}
		var parts []string
		for _, m := range regexp.MustCompile(`<g data-series="(\d)" data-name="[^"]+">`).FindAllStringSubmatch(picture, -1) {
			parts = append(parts, m[1])
		}
		parts = slices.Compact(slices.Sorted(slices.Values(parts)))
		if strings.Join(parts, " ") != strings.Join(c.parts, " ") {
			t.Errorf("%s has parts of the series %q, want %q", name, parts, c.parts)
		}
	}
}

func TestInteractiveSVGNeedsNoOtherPartOfItsPage(t *testing.T) {
	f := Figure{Title: "Title", Series: []Series{{Words: []string{"etcd"}, Store: "etcd"}}, Panels: []Panel{{Groups: []string{"set"}, Marks: []Mark{Bars{Estimates: Estimates{{estimate(10, 0.1)}}}}}}}
	picture := drawnLive(t, f, Page)
	if strings.Contains(picture, "href=") || strings.Contains(picture, " id=") || !strings.Contains(picture, `fill="#1a1a1a">Title</text>`) {
		t.Errorf("the title must be visible text, without definitions or references:\n%s", picture)
	}
}

func TestValuesTable(t *testing.T) {
	f := Figure{
		XLabel: "threads",
		Tables: []Values{{Title: "own", Columns: []string{"from"}, Rows: [][]string{{"1 s"}}}},
		Series: []Series{{Words: []string{"etcd"}}, {Words: []string{"memory"}}},
		Panels: []Panel{
			{Title: "create", YLabel: "ops/s", X: &Axis{Places: []float64{1, 10}}, Marks: []Mark{Lines{Estimates: Estimates{{estimate(10, 0.1), {}}, {{}, estimate(2000, 0.1)}}}}},
			{YLabel: "p99", X: &Axis{}, Y: Scale{Unit: Time}, Marks: []Mark{Points{Series: [][]Point{{{X: 5, Y: 2e6, Label: "a"}}, nil}}}},
			{YLabel: "seconds", X: &Axis{}, Marks: []Mark{Curves{Series: [][]Point{nil, nil}}}},
		},
	}
	var got []string
	for _, v := range f.Values() {
		got = append(got, v.Title+"|"+strings.Join(v.Columns, "|"))
		for _, row := range v.Rows {
			got = append(got, strings.Join(row, "|"))
		}
	}
	want := []string{"create, ops/s|series; then by threads|1|10", "etcd|10.0 [9.00, 11.0]|–", "memory|–|2,000 [1,800, 2,200]", "p99|series|threads|p99", "etcd, a|5.00|2.00 ms", "own|from", "1 s"}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestALongCurveKeepsTheTooltipsOfItsPeaks(t *testing.T) {
	points := make([]Point, 3601)
	for i := range points {
		points[i] = Point{X: float64(i), Y: 10}
	}
	points[7].Y = 99
	points[8].Y = math.NaN()
	points[9].Y = 0
	kept := extremes(points)
	if len(kept) > 120 || kept[0] != points[7] || kept[1] != points[9] {
		t.Errorf("%d points are kept, beginning with %v", len(kept), kept[:2])
	}
}

func TestStripsHaveTheirHeightInAPage(t *testing.T) {
	strip := Panel{YLabel: "p99", X: &Axis{High: 50}, Marks: []Mark{Curves{Series: [][]Point{{{X: 1, Y: 2}, {X: 9, Y: 5}}}}}}
	f := Figure{Title: "T", Columns: 1, Series: []Series{{Words: []string{"etcd"}}}, Panels: slices.Repeat([]Panel{strip}, 4)}
	for _, live := range []bool{false, true} {
		theme := Slide.unzoomed(Slide.zoom)
		theme.live = live
		_, _, room := f.frame().layOut(theme)
		a := f.arranged(theme, room)
		height := a.plotAreas(vg.Rectangle{Max: a.size})[3].Size().Y
		if (height >= comfortablePlot-1) != live {
			t.Errorf("live is %t, and a strip is %v high", live, height)
		}
	}
}

func TestTheDarkCopyEqualsAChartDrawnOnDark(t *testing.T) {
	for name, f := range markCases() {
		var light, dark bytes.Buffer
		if err := f.RenderLive(&light, &dark, Slide); err != nil {
			t.Fatal(err)
		}
		if dark.String() != drawnLive(t, f, Slide.Dark()) || dark.String() == light.String() {
			t.Errorf("%s: the dark copy has other colours than the dark theme", name)
		}
	}
}
