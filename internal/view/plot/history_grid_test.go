package plot

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// gridLabels returns the labels of a figure's changes, with their lines and panels.
func gridLabels(f chart.Figure) (labels []string) {
	for _, p := range f.Panels {
		for i, levels := range p.Marks[0].(chart.Levels) {
			for _, level := range levels {
				if level.Label != "" {
					labels = append(labels, fmt.Sprintf("%s, %s, %s: %s at %d", f.Series[i].Store, p.Row, p.Column, level.Label, level.Place))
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
		var svg bytes.Buffer
		if err := first.Render(&svg, chart.SVG, theme); err != nil {
			t.Fatal(err)
		}
		drawn := len(regexp.MustCompile(`>[−+][\d.]+\D%</text>`).FindAll(svg.Bytes(), -1))
		if drawn != len(want) {
			t.Errorf("%s: %d of %d labels are drawn", name, drawn, len(want))
		}
	}
}

func TestGridHasEveryResultOnceAndJoinsNoUnlikeSettings(t *testing.T) {
	var records []testRecord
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
		if len(part.Panels) > maxGridPanels {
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
	for points, want := range map[int]string{1: "One experiment is no history", 3: "No clear change in 3", 24: "No clear change in 24"} {
		_, f := drawnHistory(t, planted{points: points, matrix: true}.records(), Options{By: bySetup})
		if !strings.HasPrefix(f.Title, want) || len(f.Panels) != 6 {
			t.Errorf("%d points give %d panels and the title %q", points, len(f.Panels), f.Title)
		}
	}
}

var historyForms = []Options{{}, {Brief: true}, {By: byStore}, {By: byThreads}, {By: bySeries}, {Change: 1}, {Over: "experiment"}}

func TestEveryFormOfAHistoryShowsANote(t *testing.T) {
	c := comparisontest.Compare(t, historyCases()["six-of-eighteen"].records())
	c.Workloads[0].Details.Notes = map[int64]string{5: "another rack"}
	h := historygate.Of(c.Comparison, 0)
	for _, o := range historyForms {
		f, err := History(c, h, o)
		if err != nil {
			t.Fatal(err)
		}
		if key := f.Trellises[0].Key; len(key) != 2 || key[0] != (chart.Footnote{Letter: "A", Text: "5 Nov 2026: note “another rack”."}) {
			t.Errorf("%+v: the key is %v", o, key)
		}
	}
}

func TestBriefHistoryCountsOtherChangedSetups(t *testing.T) {
	_, f := drawnHistory(t, historyCases()["six-of-eighteen"].records(), Options{Brief: true})
	if !strings.Contains(f.Subtitle, "5 other setups") {
		t.Errorf("the subtitle is %q", f.Subtitle)
	}
}

func TestLawHistoryChartBeginsWithTheFirstChangeAndLabelsOnlyListedShifts(t *testing.T) {
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 1))
		at := 5 + random.IntN(10)
		size := 1.3 + random.Float64()
		c := comparisontest.Compare(t, planted{points: 30, matrix: seed < 4, edit: func(point int, r *testRecord) {
			hit := r.Store == "etcd" && r.Nodes > 1 && point >= at
			switch shape := seed % 4; {
			case shape == 0 && hit, shape == 1 && hit && point < at+8, shape == 2 && point >= at:
				slower(r, size)
			case shape == 3 && hit:
				slower(r, math.Pow(size, float64(point-at)/20))
			}
		}}.records())
		h := historygate.Of(c.Comparison, 0)
		first := h.List(nil).Entries[0].Claims[0]
		listed := map[string]int{}
		for _, change := range h.Changes {
			for _, s := range change.Shifts {
				listed[placedLabel(s)]++
			}
		}
		for _, o := range historyForms {
			f, err := History(c, h, o)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasPrefix(f.Title, first.What) && !strings.HasPrefix(f.Title, first.Clause) ||
				countLabels(f.Pictures()[0])[placedLabel(first.Typical)] == 0 {
				t.Errorf("seed %d, %+v: %q with %q does not show %q", seed, o, f.Title, gridLabels(f), first.Title)
			}
			for label, n := range countLabels(f) {
				if n > listed[label] {
					t.Errorf("seed %d, %+v: %q is drawn %d times, but listed %d times", seed, o, label, n, listed[label])
				}
			}
		}
	}
}

func placedLabel(s *history.Shift) string {
	if s.End > 0 {
		return fmt.Sprintf("drift %s at %d", s.Label(), (s.At+s.End)/2)
	}
	return fmt.Sprintf("%s at %d", s.Label(), s.At)
}

func countLabels(f chart.Figure) map[string]int {
	counts := map[string]int{}
	for _, text := range gridLabels(f) {
		_, label, _ := strings.Cut(text, ": ")
		counts[label]++
	}
	return counts
}

func TestDriftIsASpanWithoutALetter(t *testing.T) {
	_, f := drawnHistory(t, planted{points: 40, edit: func(point int, r *testRecord) { slower(r, 1+0.01*float64(point)) }}.records(), Options{})
	p := f.Panels[0]
	if len(marksOfType[chart.Spans](p)) != 1 || len(marksOfType[chart.Rules](p)[0].X) != 0 || len(gridLabels(f)) != 1 {
		t.Errorf("the key is %s, and the labels are %q", keyOf(f), gridLabels(f))
	}
}

func TestOneSetupOfTwoStoresHasTheirRatio(t *testing.T) {
	records := slices.DeleteFunc(planted{points: 6, matrix: true}.records(), func(r testRecord) bool {
		return r.Store == "raftembed" || r.Store == "etcd" && r.Experiment == 3
	})
	_, f := drawnHistory(t, records, Options{By: byStore})
	values := f.Panels[0].Marks[1].(chart.Trends).Estimates
	for i, e := range f.Panels[1].Marks[1].(chart.Trends).Estimates[2] {
		if e.Value != values[0][i].Value/values[1][i].Value || (e.N == 0) != (i == 2) {
			t.Errorf("result %d has the ratio %v of %v and %v", i, e, values[0][i], values[1][i])
		}
	}
}

func TestHistoryWithABaselineDrawsTheRatios(t *testing.T) {
	var records []testRecord
	for _, r := range (planted{points: 16}).records() {
		slower(&r, 1+float64(r.Experiment%3)) // the machine
		for _, setup := range []string{"baseline", "nightly"} {
			r.Run = int64(len(records) + 1)
			r.Labels = map[string]string{"setup": setup}
			if setup == "nightly" && r.Experiment > 8 {
				slower(&r, 2)
			}
			records = append(records, r)
		}
	}
	_, f := drawnHistory(t, records, Options{})
	keepPictures(t, "history-baseline", f)
	ratios := f.Panels[0].Marks[1].(chart.Trends).Estimates[0]
	if math.Abs(ratios[7].Value-1) > 1e-6 || math.Abs(ratios[8].Value-0.5) > 1e-6 || len(gridLabels(f)) != 1 {
		t.Errorf("the ratios %v have the labels %q", ratios, gridLabels(f))
	}
}

func TestHistoryByThreads(t *testing.T) {
	records := planted{points: 3, matrix: true}.records()
	_, f := drawnHistory(t, records, Options{By: "nodes,threads"})
	if len(f.Panels) != 9 || len(f.Series) != 2 || !slices.Equal(f.Trellises[0].Columns, []string{"etcd", "raftembed", "ZooKeeper"}) {
		t.Errorf("%d panels in the columns %q have the series %v", len(f.Panels), f.Trellises[0].Columns, f.Series)
	}
	_, err := made(t, "history", records, Options{By: "colour"})
	if !errors.Is(err, ErrHistory) {
		t.Errorf("an unknown form: %v", err)
	}
}

func TestHistoryOverASettingMarksNoDate(t *testing.T) {
	_, f := drawnHistory(t, historyCases()["six-of-eighteen"].records(), Options{Over: "threads"})
	if len(gridLabels(f)) > 0 || f.Trellises[0].Key != nil || !slices.Equal(f.Panels[0].X.Names, []string{"10", "100"}) {
		t.Errorf("the axis %q has the labels %q and the key %s", f.Panels[0].X.Names, gridLabels(f), keyOf(f))
	}
}

func TestSingleResultsGetNoPart(t *testing.T) {
	records := planted{points: 6, edit: func(point int, r *testRecord) { r.Params = map[string]string{"size": fmt.Sprint(min(point, 3))} }}.records()
	_, f := drawnHistory(t, records, Options{})
	if len(f.Pictures()) != 1 || !strings.Contains(strings.Join(f.Missing, " "), "3 lines") {
		t.Errorf("%d parts omit %q", len(f.Pictures()), f.Missing)
	}
}

func TestOnlyDoubtfulResultsAreHollow(t *testing.T) {
	c := comparisontest.Compare(t, planted{points: 4, edit: func(point int, r *testRecord) {
		if point == 1 {
			r.Warnings = []string{"busy"}
			r.WarningDetails = []record.Warning{{Code: "background-load", Severity: record.SeverityInvalid, Message: "busy", Text: "busy"}}
		}
	}}.records())
	h := historygate.Of(c.Comparison, 0)
	h.OverTime = history.Tables([]*history.ResultTable{{Rows: []history.Row{
		{Measurement: &history.Measurement{Runs: []int64{10, 11, 12}, Incomplete: true, Failures: "37 % of set operations failed"}},
	}}})
	f, err := History(c, h, Options{})
	if err != nil {
		t.Fatal(err)
	}
	hollow := f.Panels[0].Marks[1].(chart.Trends).Hollow[0]
	if !slices.Equal(hollow, []bool{false, true, false, true}) || !strings.Contains(f.Subtitle, "37 %") ||
		!strings.Contains(f.Trellises[0].Subtitle, "1 invalid result") {
		t.Errorf("the hollow points are %v, and the subtitle is %q", hollow, f.Subtitle)
	}
}

func TestAChangeAmongManyStoresIsFoundAgainstItsControls(t *testing.T) {
	const stores, slowed = 45, "store44"
	var records []testRecord
	for _, r := range (planted{points: 2}).records() { // too few for the search for change points
		for store := range stores {
			own := r
			own.Run = int64(len(records) + 1)
			own.Store = fmt.Sprint("store", store)
			if own.Store == slowed && own.Experiment == 2 {
				slower(&own, 2)
			}
			records = append(records, own)
		}
	}
	h, _ := drawnHistory(t, records, Options{})
	if len(h.Changes) != 1 || slices.ContainsFunc(h.Changes[0].Shifts, func(s *history.Shift) bool { return s.Line.Series.Store != slowed }) {
		t.Errorf("want one change, of %s: %s", slowed, h.Headline)
	}
}
