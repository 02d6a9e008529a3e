package plot

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// checkFrame checks the deck's rules on every part of a figure.
func checkFrame(t *testing.T, f chart.Figure) {
	t.Helper()
	for _, part := range f.Pictures() {
		var svg bytes.Buffer
		err := part.Render(&svg, chart.SVG, chart.SlidePreset)
		if err != nil {
			t.Fatal(err)
		}
		slidetest.Check(t, f.Title, svg.Bytes())
	}
}

func TestTimelineStatesOnlyAMeasuredOutage(t *testing.T) {
	for name, c := range map[string]struct {
		recovery *record.Recovery
		title    string
		bands    int
	}{
		"unknown":     {nil, "?", 0},
		"ended":       {&record.Recovery{Outage: time.Second, FirstAck: new(time.Second)}, "no writes for 1.00 s", 1},
		"began later": {&record.Recovery{Outage: time.Second, FirstAck: new(time.Millisecond)}, "no writes for 1.00 s", 1},
		"unended":     {&record.Recovery{Outage: time.Second}, "at least 1.00 s", 1},
		"as before":   {&record.Recovery{Outage: time.Second, OutageBefore: time.Second, FirstAck: new(time.Second)}, "at most 1.00 s", 0},
	} {
		t.Run(name, func(t *testing.T) {
			l := faultyRun()
			l.faults = l.faults[:1]
			l.faults[0].Recovery = c.recovery
			f := l.drawn(t, "timeline")
			bands := marksOfType[chart.Bands](f.Panels[0])[0]
			if !strings.HasSuffix(f.Title, c.title) || len(bands) != c.bands || len(f.Pictures()[0].Panels) != 4 {
				t.Errorf("%q has the bands %v, in %d parts", f.Title, bands, len(f.Pictures()))
			}
			checkFrame(t, f)
			keepPictures(t, "timeline-"+name, f)
		})
	}
}

func TestTimelineClipsOnlyAPeak(t *testing.T) {
	faulty := timed{faults: []record.Fault{{Recovery: &record.Recovery{RateBefore: 100}}}}
	for name, c := range map[string]struct {
		run   timed
		rates []float64
		top   float64
	}{
		"catching up":    {faulty, []float64{100, 100, 0, 900, 100}, 200},
		"a low peak":     {faulty, []float64{100, 100, 0, 190, 100}, 0},
		"a faster phase": {faulty, []float64{100, 0, 100, 900, 900}, 0},
		"no fault":       {timed{}, []float64{100, 100, 0, 900, 100}, 0},
	} {
		var p chart.Panel
		c.run.clipCatchUp(&p, c.rates)
		top := *cmp.Or(p.Y.To, new(0.0))
		if top != c.top || strings.Contains(p.YLabel, "900") != (top > 0) {
			t.Errorf("%s: %q ends at %g, want %g", name, p.YLabel, top, c.top)
		}
	}
}

func TestTimelineOfALargeClusterKeepsEveryProcess(t *testing.T) {
	processes := []string{"a", "b", "c", "d", "e", record.ClientNode}
	run := timed{faults: []record.Fault{{Nodes: []string{"d"}}}}
	curves := run.processCurves(processes, slices.Repeat([][]chart.Point{{{Y: 1}}}, len(processes)))
	if len(curves) != 3 || curves[0].name != "d" || len(heights(curves)) != len(processes) {
		t.Errorf("got %+v", curves)
	}
}

func TestChartsOverTimeKeepTheFrame(t *testing.T) {
	for name, f := range map[string]chart.Figure{
		"faults":    faultyRun().drawn(t, "timeline"),
		"heatmap":   ofTwo.drawn(t, "heatmap"),
		"stability": stabilityOfKilledLeader(t),
	} {
		checkFrame(t, f)
		keepPictures(t, name, f)
	}
}
