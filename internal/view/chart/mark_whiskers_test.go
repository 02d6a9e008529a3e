package chart

import (
	"maps"
	"math"
	"slices"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// painted returns all that a figure draws in the slide preset.
func painted(t *testing.T, f Figure) *boxes {
	t.Helper()
	page, err := f.stacked(SlidePreset)
	if err != nil {
		t.Fatal(err)
	}
	canvas := &boxes{}
	page.paint(canvas)
	return canvas
}

func TestWhiskersReachTheLowestAndHighestRun(t *testing.T) {
	runs := Estimates{{stats.Summarize([]float64{30, 48, 49, 49, 50, 50, 50, 51, 51, 52, 70})}}
	to := 100.0
	for name, mark := range map[string]Mark{
		"bars":      Bars{Estimates: runs, Ranges: true},
		"with lead": Bars{Estimates: runs, Ranges: true, Leads: []string{"2×"}},
	} {
		for _, brief := range []*Brief{nil, {}} {
			p := Panel{Groups: []string{"set"}, Y: Scale{To: &to}, Marks: []Mark{mark}}
			bar := Figure{Series: []Series{{}}, Panels: []Panel{p}, Brief: brief}.slide().Panels[0].Groups[0].Bars[0]
			if bar.Low != 0.3 || bar.High != 0.7 {
				t.Errorf("%s: the whisker is from %g to %g", name, bar.Low, bar.High)
			}
		}
	}
	for ranges, want := range map[bool][2]float64{true: {30, 70}, false: {48, 51}} {
		mark := Lines{Estimates: runs, Ranges: ranges}
		s := mark.span()
		drawn := mark.Whiskers()[0][0]
		if [2]float64{s.min, s.max} != want || [2]float64{drawn.Low, drawn.High} != want {
			t.Errorf("ranges %v: the span is %+v, and the point %+v", ranges, s, drawn)
		}
	}
}

func TestAnAlertStandsAtItsPoint(t *testing.T) {
	for place := range 3 {
		for _, values := range [][]float64{{1, 50, 100}, {100, 50, 1}, {100, 100, 100}} {
			mark := Lines{Estimates: Estimates{nil}, Alerts: Alerts{make([]string, 3)}, Ranges: true}
			for _, value := range values {
				mark.Estimates[0] = append(mark.Estimates[0], stats.Summarize([]float64{0.9 * value, value, 1.1 * value}))
			}
			mark.Alerts[0][place] = "over 99 % failed"
			p := Panel{X: &Axis{Places: []float64{1, 2, 3}}, Marks: []Mark{mark}}
			texts := painted(t, Figure{Series: everyHue[:1], Panels: []Panel{p}}).all
			i := slices.IndexFunc(texts, func(b box) bool { return b.text == "over 99 % failed" })
			if i < 0 || int(3*texts[i].Min.X/SlidePreset.Width) != place {
				t.Errorf("%v: point %d is not labelled", values, place)
			}
		}
	}
}

// minData is the fraction of a slide that the plot areas must cover. It is lower for many panels or very long names.
const minData = 0.25

func TestPlotAreasKeepTheirShareOfThePicture(t *testing.T) {
	all := hardCases()
	maps.Copy(all, markCases())
	for name, whole := range all {
		for _, f := range whole.Pictures() {
			if f.hasRows() {
				continue
			}
			page, err := f.stacked(SlidePreset)
			if err != nil {
				t.Fatal(err)
			}
			_, _, room := f.frame().layOut(page.theme)
			share := f.arranged(page.theme, room).dataArea() / (page.theme.Width * page.theme.Height)
			minimum := vg.Length(minData)
			switch {
			case len(f.Panels) >= 5 || name == "fourteen-long-lines":
				minimum /= 2
			case len(f.Panels) >= 3:
				minimum *= 0.8
			}
			if share < minimum {
				t.Errorf("%s: %d panels have %.0f %% of the picture", name, len(f.Panels), 100*share)
			}
		}
	}
}

func TestFewBarsFillThePicture(t *testing.T) {
	for _, size := range [][3]int{{1, 1, 2}, {1, 2, 1}, {3, 2, 1}, {1, 3, 1}, {2, 2, 2}, {2, 7, 2}} {
		low, high := math.Inf(1), math.Inf(-1)
		for _, action := range painted(t, numberedBars(size[0], size[1], size[2])).Actions {
			filled, is := action.(*recorder.Fill)
			if !is || filled.Path[0].Pos.X == 0 { // the background
				continue
			}
			for _, corner := range filled.Path[:len(filled.Path)-1] {
				low, high = min(low, corner.Pos.Y.Points()), max(high, corner.Pos.Y.Points())
			}
		}
		share := (high - low) / SlidePreset.Height.Points()
		if share < 0.3 || share > 1 {
			t.Errorf("%d panels, rows and stores: the bars span %.0f %% of the height", size, 100*share)
		}
	}
}
