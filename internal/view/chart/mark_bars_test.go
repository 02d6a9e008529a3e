package chart

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/slide"
)

func TestBarsShowEveryField(t *testing.T) {
	one := func(value float64) Estimates {
		return Estimates{{{Value: value, Low: math.Inf(-1), High: math.Inf(1), N: 1}}}
	}
	wide := Estimates{{{Value: 50, Low: 25, High: 200, N: 6}}}
	set := Flags{{true}}
	for name, c := range map[string]struct {
		mark Mark
		from float64
		log  bool
		want slide.Bar
	}{
		"interval":    {mark: Bars{Estimates: wide}, want: slide.Bar{Shape: slide.Solid, Length: 0.5, Low: 0.25, High: 2, Text: "50.0"}},
		"lead":        {mark: Bars{Estimates: wide, Leads: []string{"2×"}}, want: slide.Bar{Shape: slide.Solid, Length: 0.5, Text: "50.0"}},
		"range":       {mark: Bars{Estimates: one(60)}, from: 20, want: slide.Bar{Shape: slide.Dot, Length: 0.5, Text: "60.0"}},
		"logarithmic": {mark: Bars{Estimates: one(10)}, from: 1, log: true, want: slide.Bar{Shape: slide.Dot, Length: 0.5, Text: "10.0"}},
		"clipped":     {mark: Bars{Estimates: one(200)}, want: slide.Bar{Shape: slide.Solid, Length: 2, Open: true, Text: "200"}},
		"endless":     {mark: Bars{Estimates: Estimates{{Endless(3)}}}, want: slide.Bar{Shape: slide.Solid, Length: math.Inf(1), Open: true, Text: "not recovered"}},
		"missing":     {mark: Bars{Estimates: Estimates{{{}}}}, want: slide.Bar{Text: "not measured"}},
		"annotated": {
			mark: Bars{Estimates: one(50), Unjudged: set, Remarks: [][]string{{"r"}}, Captions: [][]string{{"c"}}},
			want: slide.Bar{Shape: slide.Solid, Length: 0.5, Pale: true, Text: "50.0, r", Aside: "c"},
		},
		"alert": {
			mark: Bars{Estimates: one(50), Alerts: Alerts{{"40 % failed"}}},
			want: slide.Bar{Shape: slide.Solid, Length: 0.5, Distrusted: true, Text: "50.0, 40 % failed"},
		},
		"box": {
			mark: Boxes{[][]Box{{{Low: 10, Q1: 25, Median: 50, Q3: 75, High: 150, Beside: []float64{200}, N: 6}}}},
			want: slide.Bar{Shape: slide.Box, Length: 0.5, Low: 0.1, High: 1.5, Q1: 0.25, Q3: 0.75, Runs: []float64{2}, Text: "50.0"},
		},
	} {
		to := 100.0
		p := Panel{Groups: []string{"set"}, Y: Scale{From: &c.from, To: &to, Log: c.log}, Marks: []Mark{c.mark}}
		got := Figure{Series: []Series{{}}, Panels: []Panel{p}}.slide().Panels[0].Groups[0].Bars[0]
		got.Tag = nil
		got.Ink = slide.Ink{}
		if fmt.Sprintf("%+v", got) != fmt.Sprintf("%+v", c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// numberedBars returns bars whose values count from 101.
func numberedBars(panels, rows, stores int) Figure {
	f := Figure{Title: "Title", Subtitle: "Subtitle.", Series: everyHue[:stores], SlideFooter: []string{"Method."}, Conditions: []string{"Test bed."}}
	value := 100.0
	for range panels {
		p := Panel{Title: "Local reads per second"}
		bars := Bars{Estimates: make(Estimates, stores), LeadsTitle: "ZooKeeper's lead"}
		for row := range rows {
			p.Groups = append(p.Groups, fmt.Sprintf("%d nodes, %d threads, 3 connections", 3+row/4, 60+row))
			bars.Leads = append(bars.Leads, "1.2× (1.07–1.4)")
			for i := range stores {
				value++
				bars.Estimates[i] = append(bars.Estimates[i], estimate(value, 0.1))
			}
		}
		p.Marks = []Mark{bars}
		f.Panels = append(f.Panels, p)
	}
	return f
}

func TestSevenSetupsOfTwoStoresFitOnePage(t *testing.T) {
	pages := len(numberedBars(2, 7, 2).Pictures())
	if pages != 1 {
		t.Errorf("%d pages", pages)
	}
}

func TestLawEveryBarIsLegibleOnOnePage(t *testing.T) {
	theme := SlidePreset
	for seed := range uint64(16) {
		random := rand.New(rand.NewPCG(seed, 1))
		f := numberedBars(1+random.IntN(4), 1+random.IntN(7), 1+random.IntN(5))
		for i := range f.Panels {
			p := &f.Panels[i]
			p.Y.Log = seed%4 == 0
			if seed%2 == 0 {
				bars := p.bars()
				bars.LeadsTitle = ""
				p.Marks = []Mark{bars, Target{At: 300 * random.Float64(), Label: "target"}, References{{At: 90, Label: "published"}}}
			}
		}
		counts := map[string]int{}
		for _, picture := range f.Pictures() {
			var svg bytes.Buffer
			err := picture.Render(&svg, SVG, theme)
			if err != nil {
				t.Fatal(err)
			}
			for _, text := range slidetest.Check(t, fmt.Sprint("seed ", seed), svg.Bytes()) {
				counts[text]++
			}
		}
		for _, e := range f.Estimates() {
			n := counts[fmt.Sprint(e.Value)]
			if n == 0 || n > 1 && e.Value != 200 { // which is also a tick
				t.Errorf("seed %d: %v is printed %d times", seed, e.Value, n)
			}
		}
	}
}

func TestMissingGlyphs(t *testing.T) {
	for title, want := range map[string]string{"2× in 5 µs": "", "a \U0002A6D6\U0002A6D6": "\U0002A6D6"} {
		escaped := written(Slide.escaping().Title, title) != title
		got := Figure{Title: title}.MissingGlyphs()
		if got != format.If(escaped, want) { // the machine may have a font
			t.Errorf("%q lacks %q", title, got)
		}
	}
}
