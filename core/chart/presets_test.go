package chart

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
)

var presetsOfTests = map[string]Theme{"slide": SlidePreset, "column": ColumnPreset}

// drawnTexts draws a figure and returns its texts. It checks that the texts do not overlap
// and stay inside the figure.
func drawnTexts(t *testing.T, name string, f Figure, theme Theme) []box {
	t.Helper()
	theme = f.grown(theme)
	canvas := &boxes{}
	if err := f.cramped(f.draw(canvasOf(canvas, theme), theme), theme); err != nil {
		t.Errorf("%s: %v", name, err)
	}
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
	grid := Grid{Values: [][]float64{{0.5, 1, 1.04}, {1.43, math.NaN(), 4}}, Unit: unit, Of: "etcd relative to zookeeper"}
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
		cells := Cells{X: []float64{0, 1}, Y: []float64{1, 2}, Counts: [][]float64{{40}}, Most: 750, Of: "operations"}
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

func TestSlidePresetKeepsItsSize(t *testing.T) {
	all := hardCases()
	maps.Copy(all, markCases())
	for name, f := range all {
		if theme := f.grown(SlidePreset.Dark()); theme.Width != 1280 || theme.Height != 720 || theme.Background == Slide.Background {
			t.Errorf("%s: %v by %v on %v", name, theme.Width, theme.Height, theme.Background)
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

func TestFooterIsOneLineOfWholeClauses(t *testing.T) {
	filler := strings.Repeat("word ", 100)
	for name, c := range map[string]struct {
		figure         Figure
		warning, notes string
	}{
		"short texts share a line":  {Figure{Notes: []string{"b"}, Missing: []string{"a"}, Caption: []string{"c"}}, "", "a · b · c"},
		"a warning comes first":     {Figure{Notes: []string{"a"}, Warnings: []string{"busy", "few"}}, "! busy (first of 2 warnings)", "a"},
		"other caveats are named":   {Figure{Caveats: []string{"slow [caution: drift]", "full [note: disk-reads]"}}, "", "Note: slow; also disk-reads"},
		"a warning has no code":     {Figure{Warnings: []string{"busy [caution: background-load]"}}, "! busy", ""},
		"cut after a clause":        {Figure{Warnings: []string{"busy (a; b); " + filler}, Notes: []string{"One. " + filler}}, "! busy (a; b)", "One"},
		"a caption is all or first": {Figure{Caption: []string{"a", "b", filler}}, "", "a"},
		"too long to show":          {Figure{Notes: []string{filler}, Caption: []string{"c"}}, "", "c"},
	} {
		for preset, theme := range presetsOfTests {
			if got := c.figure.footer(theme, theme.Width-2*theme.Margin); got.warning != c.warning || got.notes != c.notes {
				t.Errorf("%s, %s: %q and %q, want %q and %q", name, preset, got.warning, got.notes, c.warning, c.notes)
			}
		}
	}
	endless := Figure{Warnings: []string{filler, "few"}, Notes: []string{"a long note"}}.footer(Page, 500)
	if !strings.HasPrefix(endless.warning, "! word") || !strings.HasSuffix(endless.warning, "… (first of 2 warnings)") ||
		endless.warningStyle.Width(endless.warning) > 501 || endless.notes != "" {
		t.Errorf("an endless warning: %q and %q", endless.warning, endless.notes)
	}
	if f := hardCases()["seventy-warnings"]; !strings.Contains(f.description(), f.Warnings[69]) {
		t.Errorf("the description lacks a warning: %q", f.description())
	}
}

func TestSeriesAreLabelledDirectly(t *testing.T) {
	series := seriesOf(three)
	values := valued(series, 2, 1.01, 0.01)
	for name, c := range map[string]struct {
		mark  Mark
		count int
		near  func(label box, data vg.Rectangle) bool
	}{
		"bars":  {Bars{Estimates: values}, 2, func(b box, data vg.Rectangle) bool { return b.Max.Y < data.Min.Y }},
		"lines": {Lines{Estimates: values}, 1, func(b box, data vg.Rectangle) bool { return b.Min.X > data.Max.X && b.Min.Y < data.Max.Y }},
	} {
		f := Figure{Series: series, Panels: []Panel{{Groups: []string{"get", "set"}, Marks: []Mark{c.mark}}}}
		for preset, theme := range presetsOfTests {
			grown := f.grown(theme)
			data := f.draw(canvasOf(&boxes{}, grown), grown)[0]
			labels := slices.DeleteFunc(drawnTexts(t, name, f, theme), func(b box) bool { return !slices.Contains([]string{"etcd", "raftembed", "ZooKeeper"}, b.text) })
			if len(labels) != c.count*len(series) || slices.ContainsFunc(labels, func(b box) bool { return !c.near(b, data) }) {
				t.Errorf("%s, %s: labels %v around %v", name, preset, labels, data)
			}
		}
	}
}

func TestDifferenceLabelsKeepTheirDigits(t *testing.T) {
	for _, c := range []struct {
		unit  Unit
		value float64
		want  string
	}{
		{Ratio, 0.00123, "0.00123×"}, {Ratio, 1.043, "1.04×"}, {Ratio, 12.03, "12.0×"},
		{Percent, 0.0004, "+0.04 %"}, {Percent, 0.043, "+4.3 %"}, {Percent, -0.996, "-99.6 %"},
	} {
		if got := c.unit.brief(c.value); got != c.want {
			t.Errorf("%v: %q, want %q", c.value, got, c.want)
		}
	}
}
