package kinds

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// planted describes experiments of three repeats at regular times.
type planted struct {
	points int
	apart  time.Duration // a day by default
	matrix bool          // 18 series instead of one
	edit   func(point int, r *record)
}

func (p planted) records() (all []record) {
	random := rand.New(rand.NewPCG(7, 8))
	stores, nodes, threads := []string{"etcd"}, []int{3}, []int{10}
	if p.matrix {
		stores, nodes, threads = []string{"etcd", "raftembed", "zookeeper"}, []int{1, 3, 5}, []int{10, 100}
	}
	for point := range p.points {
		start := time.Date(2026, 11, 1, 2, 0, 0, 0, time.UTC).Add(time.Duration(point) * cmp.Or(p.apart, 24*time.Hour))
		for s, store := range stores {
			for _, n := range nodes {
				for _, t := range threads {
					level := float64(4*time.Millisecond) * []float64{1, 0.45, 1.9}[s] * float64(n+5) / 8 * float64(t+20) / 30 * (1 + 0.015*random.NormFloat64())
					for repeat := range 3 {
						p50 := level * (1 + 0.02*random.NormFloat64())
						p99 := time.Duration(4.25 * level * (1 + 0.03*random.NormFloat64()))
						r := record{
							Run: int64(len(all) + 1), Experiment: int64(point + 1), Repeat: repeat, Started: start.Add(time.Duration(repeat) * time.Second),
							Store: store, StoreVersion: "3.5.15", Nodes: n, Threads: t, Workload: "steady-writes", Phase: "set", Op: "set", Machine: "Xeon",
							Ops: 5000, Throughput: float64(t) * 1e9 / p50, P50: time.Duration(p50), P90: p99 / 2, P99: p99, P999: 2 * p99, Max: 3 * p99,
						}
						if p.edit != nil {
							p.edit(point, &r)
						}
						all = append(all, r)
					}
				}
			}
		}
	}
	return all
}

// upgradeAt raises etcd's p99 by 60 % with a new version.
func upgradeAt(at int) func(int, *record) {
	return func(point int, r *record) {
		if point >= at && r.Store == "etcd" {
			r.StoreVersion, r.P99 = "3.5.16", r.P99*8/5
		}
	}
}

func slower(r *record, by float64) {
	r.Throughput, r.P50, r.P99 = r.Throughput/by, time.Duration(by*float64(r.P50)), time.Duration(by*float64(r.P99))
}

func historyCases() map[string]planted {
	return map[string]planted{
		"upgrade":          {points: 24, edit: upgradeAt(14)},
		"six-of-eighteen":  {points: 24, matrix: true, edit: upgradeAt(14)},
		"none-of-eighteen": {points: 24, matrix: true},
		"all-of-eighteen": {points: 24, matrix: true, edit: func(point int, r *record) {
			if point >= 9 {
				slower(r, 1.3)
			}
		}},
		"builds": {points: 365, edit: func(point int, r *record) {
			r.Labels = map[string]string{"build": fmt.Sprint("b", 1000+point)}
			if point >= 100 {
				r.P99 = r.P99 * 13 / 10
			}
			if point >= 290 {
				r.StoreVersion, r.P99 = "3.6.0", r.P99*3/5
			}
		}},
		"machine": {points: 24, edit: func(point int, r *record) {
			if point >= 12 {
				r.Machine = "EPYC"
				slower(r, 1.4)
			}
		}},
		"workload": {points: 24, edit: func(point int, r *record) {
			if point >= 12 {
				r.WorkloadSHA256 = "0123456789abcdef"
				slower(r, 1.4)
			} else {
				r.WorkloadSHA256 = "00fedcba98765432"
			}
		}},
		"hour": {points: 16, apart: 200 * time.Second, edit: upgradeAt(8)},
		"years": {points: 156, apart: 7 * 24 * time.Hour, edit: func(point int, r *record) {
			if r.StoreVersion = fmt.Sprint("3.5.", point/15); point >= 60 {
				r.P99 = r.P99 * 3 / 2
			}
		}},
		"bursts": {points: 16, apart: time.Minute, edit: func(point int, r *record) {
			if upgradeAt(8)(point, r); point >= 8 {
				r.Started = r.Started.AddDate(0, 2, 0)
			}
		}},
		"one-experiment": {points: 1, matrix: true},
	}
}

// drawnHistory returns the history of some records, and its chart.
func drawnHistory(t *testing.T, records []record, o Options) (*comparison.History, chart.Figure) {
	t.Helper()
	c := comparisontest.Compare(t, records)
	h := c.History(0)
	f, err := History(c, h, o)
	if err != nil {
		t.Fatal(err)
	}
	return h, f
}

// historyMarksOf returns the labels of a figure's changes, its rings, lines and labelled events.
func historyMarksOf(f chart.Figure) (labels []string, rings, lines int, events []string) {
	for _, p := range f.Panels {
		for _, level := range slices.Concat(p.Marks[0].(chart.Levels)...) {
			if level.Label != "" {
				labels = append(labels, level.Label)
			}
			if level.Worse {
				rings++
			}
		}
		for _, values := range p.Marks[1].(chart.Trends).Estimates {
			if anyOf(chart.Estimates{values}) {
				lines++
			}
		}
		for _, rule := range p.Marks[2].(chart.Rules).X {
			events = append(events, rule.Label)
		}
	}
	return slices.Sorted(slices.Values(labels)), rings, lines, slices.Compact(slices.Sorted(slices.Values(events)))
}

func TestHistoryChartShowsTheHistory(t *testing.T) {
	want := map[string]struct {
		panels, lines, rings int
		events               []string
		calendar             bool
	}{
		"upgrade":          {1, 1, 1, []string{"etcd 3.5.16"}, true},
		"six-of-eighteen":  {3, 6, 6, []string{"etcd 3.5.16"}, true},
		"none-of-eighteen": {3, 18, 0, nil, true},
		"all-of-eighteen":  {3, 18, 18, nil, true},
		"builds":           {1, 1, 1, []string{"build b1100", "etcd 3.6.0"}, true},
		"machine":          {3, 3, 0, []string{"new machine"}, true},
		"workload":         {3, 3, 0, []string{"new workload version"}, true},
		"hour":             {1, 1, 1, []string{"etcd 3.5.16"}, true},
		"years":            {1, 1, 1, []string{"etcd 3.5.4"}, true},
		"bursts":           {1, 1, 1, []string{"etcd 3.5.16"}, false},
		"one-experiment":   {3, 18, 0, nil, false},
	}
	for name, p := range historyCases() {
		t.Run(name, func(t *testing.T) {
			h, f := drawnHistory(t, p.records(), Options{})
			keepPictures(t, "history-"+name, f)
			labels, rings, lines, events := historyMarksOf(f)
			if w := want[name]; len(f.Panels) != w.panels || lines != w.lines || rings != w.rings || !slices.Equal(events, w.events) || (f.Panels[0].X.Unit == chart.Date) != w.calendar {
				t.Errorf("%d panels, %d lines, %d rings, the events %q and the unit %d; want %+v", len(f.Panels), lines, rings, events, f.Panels[0].X.Unit, w)
			}
			if len(f.Series) > 6 || len(f.Pictures()) != 1 {
				t.Errorf("%d lines in a panel, %d pictures", len(f.Series), len(f.Pictures()))
			}
			title := h.Headline
			if name == "one-experiment" {
				title = "too few results"
			}
			var listed []string
			for i, c := range h.Changes {
				if i == 0 {
					title, _, _ = strings.Cut(c.Cause, "…")
				}
				for _, s := range c.Shifts {
					if slices.ContainsFunc(f.Panels, func(p chart.Panel) bool { return p.Set == s.Line.Subject() }) {
						listed = append(listed, s.Label())
					}
				}
			}
			slices.Sort(listed)
			if !strings.Contains(f.Subtitle, title) || (f.Title == historyQuestion) != (len(h.Changes) == 0) || !slices.Equal(labels, listed) {
				t.Errorf("the chart %q marks %q, but the history %q lists %q", f.Title, labels, title, listed)
			}
			checkFrame(t, f)
		})
	}
}

func TestHistoryChartHasTheValuesOfTheHistory(t *testing.T) {
	h, f := drawnHistory(t, historyCases()["upgrade"].records(), Options{})
	line, p := h.Changes[0].Shifts[0].Line, f.Panels[0]
	for i, e := range p.Marks[1].(chart.Trends).Estimates[0] {
		if e.Value != line.Values[i] || p.X.Places[i] != float64(line.Series.Points[i].Time.Unix()) {
			t.Errorf("point %d is %v at %.0f, want %v at %v", i, e.Value, p.X.Places[i], line.Values[i], line.Series.Points[i].Time)
		}
	}
	if table := f.Values()[0]; len(table.Rows) != 24 || table.Rows[14][0] != "15 Nov 2026" {
		t.Errorf("the table is %+v", table)
	}
}

func TestHistoryChartCountsUnchangedSeries(t *testing.T) {
	_, f := drawnHistory(t, historyCases()["six-of-eighteen"].records(), Options{})
	var titles []string
	for _, p := range f.Panels {
		titles = append(titles, p.Title)
	}
	other := func(s chart.Series) bool { return s.Store != "etcd" }
	if !strings.Contains(f.Subtitle, "12 of 18") || !slices.Equal(titles, []string{"1 node", "3 nodes", "5 nodes"}) || slices.ContainsFunc(f.Series, other) {
		t.Errorf("%q has the panels %q and the series %v", f.Subtitle, titles, f.Series)
	}
}

func TestHistoryChartNeverHasMoreThanSixLines(t *testing.T) {
	var records []record
	for i := range 9 {
		records = append(records, planted{points: 10, edit: func(_ int, r *record) { r.Store, r.Run = fmt.Sprint("store", i), r.Run+int64(1000*i) }}.records()...)
	}
	if _, f := drawnHistory(t, records, Options{}); len(f.Series) != 6 || !strings.Contains(f.Subtitle, "6 of 9") {
		t.Errorf("%q has %d series", f.Subtitle, len(f.Series))
	}
}

func TestHistoryChartOfOneChange(t *testing.T) {
	records := historyCases()["builds"].records()
	h, f := drawnHistory(t, records, Options{Change: 2})
	if !strings.Contains(f.Subtitle, h.Changes[1].Cause) || OptionsOf(f.Provenance).Change != 2 {
		t.Errorf("%q, %v", f.Title, f.Provenance.Options)
	}
	for _, number := range []int{-1, 3} {
		if _, err := made(t, "history", records, Options{Change: number}); !errors.Is(err, ErrHistory) {
			t.Errorf("change %d: %v", number, err)
		}
	}
}

func TestHistoryChartHonoursMarginAndMetric(t *testing.T) {
	records := historyCases()["upgrade"].records()
	for name, o := range map[string]Options{"a wide margin": {Margin: "70%"}, "another metric": {Metric: "p50"}} {
		f := mustMake(t, "history", records, o)
		if labels, _, _, events := historyMarksOf(f); len(labels) > 0 || strings.Contains(f.Title, "p99") || len(events) != 1 {
			t.Errorf("%s: %q has the changes %q and the events %q", name, f.Title, labels, events)
		}
	}
}

func TestHistoryChartWarnsOfGuaranteesOnlyBetweenStores(t *testing.T) {
	warns := func(p planted) bool {
		_, f := drawnHistory(t, p.records(), Options{})
		return strings.Contains(strings.Join(f.Warnings, "\n"), warning.UnequalGuarantees.Code)
	}
	if warns(planted{points: 10, edit: func(point int, r *record) {
		if point > 4 {
			r.StoreVersion, r.Durability = "3.5.16", driver.DurableMemory
		}
	}}) {
		t.Error("one series has unequal guarantees")
	}
	if !warns(planted{points: 10, matrix: true, edit: func(_ int, r *record) {
		if r.Store == "etcd" {
			r.Durability = driver.DurableMemory
		}
	}}) {
		t.Error("stores with unequal guarantees have no warning")
	}
}

func TestHistoryChartNamesMissingValues(t *testing.T) {
	for name, from := range map[string]int{"in the newest results": 10, "in all results": 0} {
		_, f := drawnHistory(t, planted{points: 14, edit: func(point int, r *record) {
			if point >= from {
				r.Ops = 50 // too few for a p99
			}
		}}.records(), Options{})
		if !strings.Contains(strings.Join(f.Missing, "\n"), "p99 of set") {
			t.Errorf("%s: missing %q", name, f.Missing)
		}
	}
}

func TestBriefHistoryOnlyNarrows(t *testing.T) {
	records := historyCases()["six-of-eighteen"].records()
	_, whole := drawnHistory(t, records, Options{})
	_, brief := drawnHistory(t, records, Options{Brief: true})
	if brief.Title != whole.Title || len(brief.Panels) != 1 || !slices.Equal(brief.Warnings, whole.Warnings) {
		t.Errorf("%q has %d panels and the warnings %q; the whole chart is %q", brief.Title, len(brief.Panels), brief.Warnings, whole.Title)
	}
}

func TestHistoryWithoutAChangeShowsEveryStore(t *testing.T) {
	var records []record
	const stores = 5
	for _, r := range (planted{points: 3}).records() {
		for setup := range 2 * stores {
			r.Run = int64(len(records) + 1)
			r.Store = fmt.Sprint("store", setup/2)
			r.Params = map[string]string{"size": fmt.Sprint(1 + setup%2)}
			records = append(records, r)
		}
	}
	_, f := drawnHistory(t, records, Options{})
	drawn := map[string]bool{}
	for _, s := range f.Series {
		drawn[s.Store] = true
	}
	if len(drawn) != stores {
		t.Errorf("the chart has only the stores %v", drawn)
	}
}
