package chart

import (
	"bytes"
	"fmt"
	"image/color"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/text/format"
)

// randomFigure returns lines or curves with up to 18 series and 7 panels, and with short or long names.
func randomFigure(random *rand.Rand) Figure {
	settings := [][]string{
		{"10 threads"},
		{"1 thread", "10 threads", "50 threads"},
		{"snapshot-policy every-1000-entries-or-64-MiB", "snapshot-policy every-2000-entries-or-128-MiB"},
	}
	f := Figure{Title: "Title", Subtitle: "Subtitle.", XLabel: "threads", Columns: random.IntN(4), SlideFooter: []string{"Method."}}
	f.Series = seriesOf(three[:1+random.IntN(3)], []string{"1 node", "3 nodes"}[random.IntN(2):], settings[random.IntN(3)])
	axis := &Axis{Places: []float64{1, 10, 100, 10000}, Log: true}
	curved := random.IntN(3) == 0
	for range 1 + random.IntN(7) {
		var lines Lines
		var curves Curves
		for range f.Series {
			values := make([]stats.Estimate, len(axis.Places))
			var points []Point
			for i, x := range axis.Places[:len(values)-random.IntN(5)/4] {
				values[i] = estimate(1e6*math.Pow(20, random.Float64()), 0.05)
				points = append(points, Point{X: x, Y: values[i].Value, Label: format.If(i == 2, "59.3 ms")})
			}
			lines.Estimates = append(lines.Estimates, values)
			curves.Series = append(curves.Series, points)
		}
		p := Panel{Title: "Local reads", YLabel: "p99 latency", X: axis, Y: Scale{Unit: Time, Log: random.IntN(4) == 0}}
		p.Marks = []Mark{lines, Target{At: 3e7 * random.Float64(), Label: "target"}, Rules{X: []Rule{{At: 100, Label: "event"}}}}
		if curved {
			p.Marks[0] = curves
		}
		f.Panels = append(f.Panels, p)
	}
	return f
}

// slideTexts checks a figure against the rules of a deck.
func slideTexts(t *testing.T, name string, f Figure) []string {
	t.Helper()
	theme := SlidePreset
	var svg bytes.Buffer
	err := f.Render(&svg, SVG, theme)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return slidetest.Check(t, name, svg.Bytes())
}

func TestLawEveryPictureIsASlideThatNamesItsSeries(t *testing.T) {
	for seed := range uint64(16) {
		f := randomFigure(rand.New(rand.NewPCG(seed, 1)))
		name := fmt.Sprint("seed ", seed)
		var texts []string
		for _, picture := range f.Pictures() {
			texts = append(texts, slideTexts(t, name, picture)...)
		}
		for _, text := range []string{strings.Join(texts, ""), joinedTexts(drawnTexts(t, name, f, ColumnPreset))} {
			text = strings.ToLower(strings.ReplaceAll(text, " ", ""))
			for _, s := range f.Series {
				for _, word := range slices.Concat(s.Words, []string{"target", "event"}) {
					if !strings.Contains(text, strings.ToLower(strings.ReplaceAll(word, " ", ""))) {
						t.Fatalf("%s: %q is missing", name, word)
					}
				}
			}
		}
	}
}

func TestLawNoLineCrossesTheLabelOfATarget(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		f := storesFigure(1 + random.IntN(6))
		var lines Lines
		for range f.Series {
			lines.Estimates = append(lines.Estimates, []stats.Estimate{estimate(random.Float64(), 0), estimate(random.Float64(), 0)})
		}
		target := Target{At: random.Float64(), Label: "target p99 < 50 ms"}
		f.Panels = []Panel{{X: &Axis{Places: []float64{1, 2}}, Marks: []Mark{target, lines}}}
		canvas := &boxes{}
		inside := f.arranged(SlidePreset, vg.Point{X: 1184, Y: 500}).tiles[0].draw(draw.NewCanvas(canvas, 900, 370), SlidePreset)
		label := canvas.all[len(canvas.all)-1]
		crosses := func(p vg.Point) bool { return overlap(label.Rectangle, vg.Rectangle{Min: p, Max: p}) }
		if label.text != target.Label || slices.ContainsFunc(strokedPoints(&canvas.Canvas, inside), crosses) {
			t.Fatalf("%v crosses %v", lines, label)
		}
		if len(f.Series) == 1 && math.Abs((label.Min.Y-inside.height(target.At)).Points()) > 50 {
			t.Errorf("%v is far from its line", label)
		}
	}
}

func TestALineThatEndsEarlySaysWhere(t *testing.T) {
	e := estimate(5e6, 0)
	for want, values := range map[string][]stats.Estimate{"5.00 ms": {e, {}, e}, "5.00 ms at 1×": {e, {}, {}}, "5.00 ms at 2×": {e, e, {}}} {
		p := Panel{Groups: []string{"1×", "2×", "4×"}, Y: Scale{Unit: Time}, Marks: []Mark{Lines{Estimates: Estimates{values}}}}
		if got := format.JoinNames(p.end(0).values...); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestALabelledValueStandsAtItsOwnPoint(t *testing.T) {
	crossing := Estimates{{estimate(1e6, 0), estimate(3e6, 0), estimate(29e6, 0)}, {estimate(8e6, 0), estimate(9e6, 0), estimate(11e6, 0)}}
	f := storesFigure(2)
	f.Panels = []Panel{{X: &Axis{Places: []float64{1, 2, 3}}, Y: Scale{Unit: Time}, Marks: []Mark{Lines{Estimates: crossing, Labelled: []int{1}}}}}
	canvas := &boxes{}
	a := f.arranged(SlidePreset, vg.Point{X: 1184, Y: 500}).tiles[0].draw(draw.NewCanvas(canvas, 900, 370), SlidePreset)
	for i, text := range []string{"3.00 ms", "9.00 ms"} {
		point := vg.Point{X: a.at(1), Y: a.height(crossing[i][1].Value)}
		var near []bool
		for _, label := range canvas.all {
			if strings.Contains(label.text, text) {
				near = append(near, segment{point, point, 30}.crosses(label.Rectangle))
			}
		}
		if !slices.Equal(near, []bool{true}) {
			t.Errorf("%s is not written once, at %v: %v", text, point, canvas.all)
		}
	}
}

func TestStripsShareTheirTicksAndEvents(t *testing.T) {
	f := storesFigure(1)
	f.Columns = 1
	marks := []Mark{Curves{Series: [][]Point{{{X: 0, Y: 1}, {X: 70, Y: 2}}}}, Rules{X: []Rule{{At: 30, Label: "killed"}}}}
	f.Panels = slices.Repeat([]Panel{{X: &Axis{High: 70}, Marks: marks}}, 4)
	text := strings.Join(slideTexts(t, "strips", f), " ")
	for word, want := range map[string]int{"70": 1, "killed": 1, "store0": 4} {
		if strings.Count(text, word) != want {
			t.Errorf("want %q %d times in %q", word, want, text)
		}
	}
}

func TestAFixedSizeHoldsAllParts(t *testing.T) {
	f := storesFigure(18)
	text := joinedTexts(drawnTexts(t, "sized", f, Slide.Sized(1280, 720)))
	if strings.Count(text, "store") != len(f.Series) {
		t.Error(text)
	}
}

func TestAPageGrowsOnlyIfItMust(t *testing.T) {
	for panels, grows := range map[int]bool{1: false, 6: true} {
		f := storesFigure(2)
		f.Panels = slices.Repeat(f.Panels, panels)
		f.Columns = 1
		for _, theme := range []Theme{Slide, Page} {
			page, err := f.stacked(theme)
			if err != nil || (page.height > theme.Height) != grows {
				t.Errorf("%d panels have a height of %v instead of %v: %v", panels, page.height, theme.Height, err)
			}
		}
	}
}

func TestTheFrameFollowsTheFieldsOfATheme(t *testing.T) {
	theme := Slide
	theme.Margin = 60
	theme.Title.Font.Size = 30
	theme.Title.Color = color.RGBA{R: 0xab, A: 0xff}
	svg := drawnLive(t, storesFigure(1), theme)
	if !regexp.MustCompile(`x="60" [^>]*font-size="30" [^>]*fill="#ab0000">title<`).MatchString(svg) {
		t.Error(svg)
	}
}

func TestTheFrameShowsWholeWarningsAndAllNotes(t *testing.T) {
	f := storesFigure(2)
	f.Warnings = []string{"busy; and slow", "second warning", "third warning"}
	f.Caveats = []string{"slow [caution: drift]", "apart [caution: not-interleaved]"}
	f.Wordings = map[string]string{f.Warnings[1]: "Short.", f.Warnings[2]: "Short.", f.Caveats[1]: "Measured separately."}
	f.Missing = []string{"missing"}
	f.SlideFooter = []string{strings.Repeat("filler ", 100)}
	for i := range 10 {
		f.Notes = append(f.Notes, fmt.Sprintf("The meaning of marker %d.", i))
		f.Conditions = append(f.Conditions, fmt.Sprintf("Condition %d of the runs.", i))
	}
	text := strings.Join(slideTexts(t, "frame", f), " ")
	for part, want := range map[string]int{
		"busy; and slow.": 1, "Short.": 1, "separately": 1, "Missing.": 1, "marker": 10, "Condition": 10, "filler": 0, "drift": 0, "more warning": 0,
	} {
		if strings.Count(text, part) != want {
			t.Errorf("want %q %d times in %q", part, want, text)
		}
	}
	if !strings.Contains(f.description(), f.Warnings[1]) {
		t.Errorf("the description lacks a warning: %q", f.description())
	}
}

func TestNarrowPanelsKeepTheValuesAndSymbolsOfTheirLines(t *testing.T) {
	for _, store := range []string{"nats", "raftembed", "postgres"} {
		f := Figure{Title: "Title", Series: seriesOf([]string{"etcd", store}), Columns: 3}
		lines := Lines{Estimates: Estimates{{estimate(9e7, 0), estimate(8e7, 0)}, {estimate(4e6, 0), estimate(5e6, 0)}}}
		f.Panels = slices.Repeat([]Panel{{X: &Axis{Places: []float64{2, 5}}, Y: Scale{Unit: Time}, Marks: []Mark{lines}}}, 5)
		text := strings.Join(slideTexts(t, store, f), " ")
		if strings.Count(text, "5.00 ms") != len(f.Panels) {
			t.Errorf("%s: some panel lacks its value: %q", store, text)
		}
		for _, label := range f.arranged(SlidePreset, vg.Point{X: 1184, Y: 500}).tiles[0].labels.labels {
			if !label.symbol {
				t.Errorf("%s has no symbol", label.name)
			}
		}
	}
}
