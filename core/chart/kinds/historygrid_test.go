package kinds

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
)

// gridLabels returns the labels of a figure's changes, with their lines and panels.
func gridLabels(f chart.Figure) (labels []string) {
	for _, p := range f.Panels {
		for i, levels := range p.Marks[0].(chart.Levels) {
			for _, level := range levels {
				if level.Label != "" {
					labels = append(labels, fmt.Sprintf("%s, %s, %s: %s at %d", f.Series[i].Store, p.Row, p.Column, level.Label, level.From))
				}
			}
		}
	}
	return slices.Sorted(slices.Values(labels))
}

func TestGridLabelsEveryChangeInItsPanel(t *testing.T) {
	for name, metric := range map[string]string{"six-of-eighteen": "p99", "all-of-eighteen": "throughput"} {
		h, f := drawnHistory(t, historyCases()[name].records(), Options{By: bySetup})
		keepPictures(t, "grid-"+name, f)
		var want []string
		for _, s := range h.Changes[0].Shifts {
			if of := s.Line.Series; s.Line.Metric.Name == metric {
				label := strings.Replace(s.Label(), "-", "−", 1)
				want = append(want, fmt.Sprintf("%s, %s, %d threads: %s at %d", of.Store, nameCount(of.Nodes, "node"), of.Threads, label, s.At))
			}
		}
		slices.Sort(want)
		first := f.Pictures()[0]
		if got := gridLabels(first); len(want) < 6 || !slices.Equal(got, want) || len(first.Panels) != 6 || len(first.Trellises[0].Key) != 1 {
			t.Errorf("%s: %d panels with the key %v have the labels %q, want %q", name, len(first.Panels), first.Trellises[0].Key, got, want)
		}
		theme := chart.SlidePreset
		theme.Text = true
		var svg bytes.Buffer
		if err := first.Render(&svg, chart.SVG, theme); err != nil {
			t.Fatal(err)
		}
		if drawn := strings.Count(svg.String(), "%</text>"); drawn != len(want) {
			t.Errorf("%s: %d of %d labels are drawn", name, drawn, len(want))
		}
	}
}

func TestGridHasEveryResultOnceAndJoinsNoUnlikeSettings(t *testing.T) {
	var records []record
	for _, r := range (planted{points: 2}).records() {
		for setup := range 4 * 5 * 2 {
			r.Run = int64(len(records) + 1)
			r.Nodes, r.Threads = 1+setup%4, 1+setup/4%5
			r.Params = map[string]string{"size": fmt.Sprint(1 + setup/20)}
			r.Throughput = float64(1000*(1+setup/20) + 10*r.Nodes + r.Threads)
			records = append(records, r)
		}
	}
	_, f := drawnHistory(t, records, Options{By: bySetup})
	seen := map[int]bool{}
	for _, part := range f.Pictures() {
		if len(part.Panels) > mostGridPanels {
			t.Errorf("a part has %d panels", len(part.Panels))
		}
		for _, p := range part.Panels {
			values := p.Marks[1].(chart.Trends).Estimates[0]
			n := int(values[0].Value + 0.5)
			want := fmt.Sprintf("size %d, %s, %s", n/1000, nameCount(n/10%10, "node"), nameCount(n%10, "thread"))
			if seen[n] || values[1].Value != values[0].Value || !strings.HasSuffix(p.Title, want) {
				t.Errorf("the panel %q has %v", p.Title, values)
			}
			seen[n] = true
		}
	}
	if len(seen) != 40 {
		t.Errorf("%d of 40 setups are drawn", len(seen))
	}
}

func TestGridClaimsOnlyWhatWasTested(t *testing.T) {
	for points, want := range map[int]string{1: "One experiment is no history", 3: historyQuestion, 24: "No change of the"} {
		_, f := drawnHistory(t, planted{points: points, matrix: true}.records(), Options{By: bySetup})
		if !strings.HasPrefix(f.Title, want) || len(f.Panels) != 6 {
			t.Errorf("%d points give %d panels and the title %q", points, len(f.Panels), f.Title)
		}
	}
}

func TestOneSetupHasNoGrid(t *testing.T) {
	_, f := drawnHistory(t, historyCases()["upgrade"].records(), Options{By: bySetup})
	if f.Trellises != nil || OptionsOf(f.Provenance).By != "" {
		t.Errorf("the chart has the trellises %v and the options %v", f.Trellises, f.Provenance.Options)
	}
}

func TestEveryFormOfAHistoryShowsANote(t *testing.T) {
	c := comparisontest.Compare(t, historyCases()["six-of-eighteen"].records())
	c.Workloads[0].Details.Notes = map[int64]string{5: "another rack"}
	f, err := History(c, c.History(0), Options{By: bySetup})
	if err != nil {
		t.Fatal(err)
	}
	if key := f.Trellises[0].Key; len(key) != 2 || key[0] != (chart.Footnote{Letter: "A", Text: "5 Nov 2026: note “another rack”."}) {
		t.Errorf("the key is %v", key)
	}
	series, _ := History(c, c.History(0), Options{By: bySeries})
	c, h := weekly(t, 6, reversedIn(3))
	c.Workloads[0].Details.Notes = map[int64]string{5: "another rack"}
	table, _ := History(c, h, Options{By: byStore})
	for _, f := range []chart.Figure{series, table} {
		p := f.Panels[0]
		if !slices.Contains(p.Marks[2].(chart.Rules).X, chart.Rule{At: p.X.Places[4], Label: "“another rack”"}) {
			t.Errorf("%q has the rules %v", f.Title, p.Marks[2])
		}
	}
}

func TestBriefHistoryCountsOtherChangedSetups(t *testing.T) {
	_, series := drawnHistory(t, historyCases()["six-of-eighteen"].records(), Options{Brief: true})
	table := drawnWeeks(t, 6, Options{Brief: true}, reversedIn(3))
	if !strings.Contains(series.Subtitle, "five other setups") || !strings.Contains(table.Subtitle, "two other setups") {
		t.Errorf("the subtitles are %q and %q", series.Subtitle, table.Subtitle)
	}
}
