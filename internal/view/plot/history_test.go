package plot

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// planted describes experiments of three repeats at regular times.
type planted struct {
	points int
	apart  time.Duration // a day by default
	matrix bool          // 18 series instead of one
	edit   func(point int, r *testRecord)
}

func (p planted) records() (all []testRecord) {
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
						r := testRecord{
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
func upgradeAt(at int) func(int, *testRecord) {
	return func(point int, r *testRecord) {
		if point >= at && r.Store == "etcd" {
			r.StoreVersion, r.P99 = "3.5.16", r.P99*8/5
		}
	}
}

func slower(r *testRecord, by float64) {
	r.Throughput, r.P50, r.P99 = r.Throughput/by, time.Duration(by*float64(r.P50)), time.Duration(by*float64(r.P99))
}

func historyCases() map[string]planted {
	return map[string]planted{
		"upgrade":          {points: 24, edit: upgradeAt(14)},
		"six-of-eighteen":  {points: 24, matrix: true, edit: upgradeAt(14)},
		"none-of-eighteen": {points: 24, matrix: true},
		"all-of-eighteen": {points: 24, matrix: true, edit: func(point int, r *testRecord) {
			if point >= 9 {
				slower(r, 1.3)
			}
		}},
		"builds": {points: 365, edit: func(point int, r *testRecord) {
			r.Labels = map[string]string{"build": fmt.Sprint("b", 1000+point)}
			if point >= 100 {
				r.P99 = r.P99 * 13 / 10
			}
			if point >= 290 {
				r.StoreVersion, r.P99 = "3.6.0", r.P99*3/5
			}
		}},
		"machine": {points: 24, edit: func(point int, r *testRecord) {
			if point >= 12 {
				r.Machine = "EPYC"
				slower(r, 1.4)
			}
		}},
		"workload": {points: 24, edit: func(point int, r *testRecord) {
			if point >= 12 {
				r.WorkloadSHA256 = "0123456789abcdef"
				slower(r, 1.4)
			} else {
				r.WorkloadSHA256 = "00fedcba98765432"
			}
		}},
		"hour": {points: 16, apart: 200 * time.Second, edit: upgradeAt(8)},
		"years": {points: 156, apart: 7 * 24 * time.Hour, edit: func(point int, r *testRecord) {
			if r.StoreVersion = fmt.Sprint("3.5.", point/15); point >= 60 {
				r.P99 = r.P99 * 3 / 2
			}
		}},
		"bursts": {points: 16, apart: time.Minute, edit: func(point int, r *testRecord) {
			if upgradeAt(8)(point, r); point >= 8 {
				r.Started = r.Started.AddDate(0, 2, 0)
			}
		}},
		"one-experiment": {points: 1, matrix: true},
	}
}

// drawnHistory returns the history of some records, and its chart.
func drawnHistory(t *testing.T, records []testRecord, o Options) (*historygate.History, chart.Figure) {
	t.Helper()
	c := comparisontest.Compare(t, records)
	h := historygate.Of(c.Comparison, 0)
	f, err := History(c, h, o)
	if err != nil {
		t.Fatal(err)
	}
	return h, f
}

// keyOf returns the key of a figure's first part.
func keyOf(f chart.Figure) string { return fmt.Sprint(f.Trellises[0].Key) }

func TestHistoryChartShowsTheHistory(t *testing.T) {
	for name, want := range map[string]struct {
		panels, letters int
		event           string
		toScale         bool
	}{
		"upgrade":          {2, 1, "3.5.16", true},
		"six-of-eighteen":  {6, 1, "3.5.16", true},
		"none-of-eighteen": {6, 0, "", true},
		"all-of-eighteen":  {6, 1, "", true},
		"builds":           {2, 2, "b1100", true},
		"machine":          {1, 1, "EPYC", true},
		"workload":         {1, 1, "the workload", true},
		"hour":             {2, 1, "3.5.16", true},
		"years":            {2, 1, "3.5.4", true},
		"bursts":           {2, 1, "3.5.16", false},
		"one-experiment":   {6, 0, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			_, f := drawnHistory(t, historyCases()[name].records(), Options{})
			keepPictures(t, "history-"+name, f)
			checkFrame(t, f)
			panels := f.Pictures()[0].Panels
			if len(panels) != want.panels || (panels[0].X.Low > 1) != want.toScale {
				t.Errorf("%d panels begin at %v, want %+v", len(panels), panels[0].X.Low, want)
			}
			if len(f.Trellises[0].Key) != want.letters || !strings.Contains(keyOf(f), want.event) {
				t.Errorf("the key is %s, want %+v", keyOf(f), want)
			}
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
	if table := f.Values()[0]; len(table.Rows) != 24 || table.Rows[14][0] != "15 Nov" {
		t.Errorf("the table is %+v", table)
	}
}

func TestHistoryChartNeverHasMoreThanSixLines(t *testing.T) {
	var records []testRecord
	for i := range 9 {
		records = append(records, planted{points: 10, edit: func(_ int, r *testRecord) { r.Store, r.Run = fmt.Sprint("store", i), r.Run+int64(1000*i) }}.records()...)
	}
	_, f := drawnHistory(t, records, Options{})
	var lines []int
	for _, part := range f.Pictures() {
		part, _ = part.WithoutEmpty()
		lines = append(lines, len(part.Series))
	}
	if !slices.Equal(lines, []int{6, 3}) {
		t.Errorf("the parts have %v lines", lines)
	}
}

func TestHistoryChartOfOneChange(t *testing.T) {
	records := historyCases()["builds"].records()
	h, f := drawnHistory(t, records, Options{Change: 2})
	if !strings.Contains(h.Changes[1].Sentence, f.Title) || OptionsOf(f.Provenance).Change != 2 {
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
		if labels, events := gridLabels(f), f.Trellises[0].Key; len(labels) > 0 || strings.Contains(f.Title, "p99") || len(events) != 1 {
			t.Errorf("%s: %q has the changes %q and the events %q", name, f.Title, labels, events)
		}
	}
}

func TestHistoryChartWarnsOfGuaranteesOnlyBetweenStores(t *testing.T) {
	warns := func(p planted) bool {
		_, f := drawnHistory(t, p.records(), Options{})
		return strings.Contains(strings.Join(f.Warnings, "\n"), warning.UnequalGuarantees.Code)
	}
	if warns(planted{points: 10, edit: func(point int, r *testRecord) {
		if point > 4 {
			r.StoreVersion, r.Durability = "3.5.16", driver.DurableMemory
		}
	}}) {
		t.Error("one series has unequal guarantees")
	}
	if !warns(planted{points: 10, matrix: true, edit: func(_ int, r *testRecord) {
		if r.Store == "etcd" {
			r.Durability = driver.DurableMemory
		}
	}}) {
		t.Error("stores with unequal guarantees have no warning")
	}
}

func TestHistoryChartNamesMissingValues(t *testing.T) {
	for name, from := range map[string]int{"in the newest results": 10, "in all results": 0} {
		_, f := drawnHistory(t, planted{points: 14, edit: func(point int, r *testRecord) {
			if point >= from {
				r.Ops = 50 // too few for a p99
			}
		}}.records(), Options{Metric: "throughput,p99"})
		if !strings.Contains(strings.Join(f.Missing, "\n"), "p99 of set") {
			t.Errorf("%s: missing %q", name, f.Missing)
		}
	}
}

func TestBriefHistoryOnlyNarrows(t *testing.T) {
	records := historyCases()["six-of-eighteen"].records()
	_, whole := drawnHistory(t, records, Options{})
	_, brief := drawnHistory(t, records, Options{Brief: true})
	if brief.Title != whole.Title || len(brief.Panels) != 2 || !slices.Equal(brief.Warnings, whole.Warnings) {
		t.Errorf("%q has %d panels and the warnings %q; the whole chart is %q", brief.Title, len(brief.Panels), brief.Warnings, whole.Title)
	}
}

func TestHistoryWithoutAChangeShowsEveryStore(t *testing.T) {
	var records []testRecord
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
