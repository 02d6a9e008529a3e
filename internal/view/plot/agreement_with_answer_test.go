package plot

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// This file tests that a chart says what the terminal's answer says about the same runs.

// defaultSweep returns the runs of a plain command over threads or a parameter. ZooKeeper leads, and only the value 16 is repeated.
func defaultSweep(t *testing.T, key string, edit func(*testRecord)) *concluded.Workload {
	t.Helper()
	all := withWinners(rand.New(rand.NewPCG(1, 2)), []string{"etcd", "zookeeper"}, func(string) string { return "zookeeper" })
	all = edited(only(all, func(r testRecord) bool { return r.Op == "put" && (r.Threads == 16 || r.Repeat == 1) }), edit)
	if key != "threads" {
		all = edited(all, func(r *testRecord) {
			r.Params = map[string]string{"size": strconv.Itoa(r.Threads)}
			r.Threads = 8
		})
	}
	w := comparisontest.Workload(t, all)
	for _, r := range w.Runs {
		r.Once = r.Value(key) != "16"
		r.ShowsTrend = r.Once
	}
	return w
}

func drawKind(t *testing.T, name string, w *concluded.Workload, o Options) chart.Figure {
	t.Helper()
	k, _ := Find(name)
	f, err := k.Make(w, o)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestADefaultSweepStatesAndLabelsTheValueThatDecides(t *testing.T) {
	for key, scope := range map[string]string{"threads": "ith 16 threads", "param.size": "ith size 16"} {
		w := defaultSweep(t, key, func(*testRecord) {})
		for _, brief := range []bool{false, true} {
			f := drawKind(t, "sweep", w, Options{Brief: brief})
			text := visibleText(t, f.Pictures()[0])
			labelled := f.Panels[0].Marks[0].(chart.Lines).Labelled
			if !strings.Contains(f.Title, scope+", ZooKeeper is fastest") || strings.Contains(text, " at 16") ||
				!slices.Equal(labelled, []int{slices.Index(f.Panels[0].Groups, "16")}) {
				t.Errorf("over %s: %q", key, text)
			}
		}
		for _, r := range w.Runs {
			r.ShowsTrend = false
		}
		labelled := drawKind(t, "sweep", w, Options{}).Panels[0].Marks[0].(chart.Lines).Labelled
		if labelled != nil {
			t.Errorf("the user's own sweep over %s labels %v", key, labelled)
		}
	}
}

func TestACautionOnOneDrawnRunReachesTheChart(t *testing.T) {
	for name, c := range map[string]struct {
		warning record.Warning
		size    int
		want    string
		shown   bool
	}{
		"warming up":         {warning.ThroughputRising.New(), 16, "Still warming up: etcd with size 16.", true},
		"missed events":      {warning.WatchEventsMissed.New(warning.Count("missed", 8, "change")), 64, "watchers missed", true},
		"a mild disturbance": {warning.BackgroundLoad.New(warning.Fraction(0.11)), 16, "other processes", false},
	} {
		w := defaultSweep(t, "param.size", func(r *testRecord) {
			if r.Store == "etcd" && r.Threads == c.size && r.Repeat == 1 {
				r.Warnings = []string{c.warning.Text}
				r.WarningDetails = []record.Warning{c.warning}
			}
		})
		for _, kind := range []string{"throughput", "sweep"} {
			text := visibleText(t, drawKind(t, kind, w, Options{}).Pictures()[0])
			if strings.Contains(text, c.want) != c.shown {
				t.Errorf("%s, %s: %q", name, kind, text)
			}
		}
	}
}

// killedLeaders returns the runs of two stores, with outages in seconds.
func killedLeaders(t *testing.T, outages ...[]float64) *concluded.Workload {
	t.Helper()
	const definition = "name: w\nversion: 1\nsummary: s\nsource: s\nanswers: {figures: [outage]}\nkeys: {space: shared, count: 10}\n" +
		"values: {size: 1}\nphases: [{name: mix, mix: {set: 1}, for: 60s, faults: [{do: kill, to: leader, at: 10s, for: 30s}]}]"
	all := only(faulted(), func(r testRecord) bool { return r.Store != "zookeeper" && r.Repeat < len(outages[0]) })
	for i := range all {
		r := &all[i]
		outage := time.Duration(outages[i/len(outages[0])][r.Repeat] * float64(time.Second))
		r.Definition = definition
		r.Faults = r.Faults[:1]
		r.Faults[0].Recovery = &record.Recovery{Outage: outage, ThreadOutage: outage, FirstAck: &outage, Recovered: &outage, RateBefore: 1000}
	}
	return comparisontest.Workload(t, all)
}

func TestChartsOfFaultsSayThatAComparisonIsUndecided(t *testing.T) {
	for undecided, rival := range map[bool][]float64{true: {2, 4, 6, 9}, false: {20, 21, 22, 23}} {
		w := killedLeaders(t, []float64{3, 3.2, 4, 4.4}, rival)
		for _, kind := range []string{"failover", "outage"} {
			f := drawKind(t, kind, w, Options{})
			if strings.Contains(f.Subtitle, w.Summarize().Findings.Cases[0].StateLead("")) != undecided || strings.Contains(f.Subtitle, "3.60 s") {
				t.Errorf("%s, against %v: %q", kind, rival, f.Subtitle)
			}
		}
	}
}

func TestAShadedOutageThatIsNotTheMedianHasItsOwnLength(t *testing.T) {
	for want, outages := range map[string][]float64{"etcd: outage of 3.60 s (4.00 s shaded in this run)": {3, 3.2, 4, 5}, "etcd: outage of 4.00 s": {3, 4, 5}} {
		w := killedLeaders(t, outages, outages)
		course := metric.FaultCourse{Phase: "mix", Width: time.Second, Rates: []float64{0, 1}, Outages: []metric.Stretch{{To: 4 * time.Second}}}
		w.Details.FaultCourses = map[*comparison.Series][]metric.FaultCourse{w.Series[0]: {course}}
		got := drawKind(t, "failover", w, Options{}).Panels[0].Title
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAShareOfFailuresNamesItsOperation(t *testing.T) {
	w := comparisontest.Workload(t, edited(records(), func(r *testRecord) {
		if r.Store == "etcd" && r.Op == "set" {
			r.Ops, r.Errors = 600, 400
		}
	}))
	got := describeFailures(w, w.Series[:1])
	if !strings.HasPrefix(got, "of the set requests to etcd") || !strings.HasSuffix(got, ", 40 % failed.") {
		t.Errorf("got %q", got)
	}
}

func TestAVerdictHasTheBaselineOfTheAnswerAndHollowBars(t *testing.T) {
	all := withWinners(rand.New(rand.NewPCG(1, 2)), []string{"etcd", "raftembed", "zookeeper"}, func(string) string { return "zookeeper" })
	f := figureOf(t, "verdict", only(all, func(r testRecord) bool { return r.Threads == 16 && r.Op == "put" }))
	hollow := slices.Concat(f.Panels[0].Marks[0].(chart.Bars).Unjudged...)
	if !strings.Contains(f.Subtitle, "ompared with etcd") || !strings.HasPrefix(f.Title, "ZooKeeper") || !slices.Equal(hollow, []bool{false, true, false}) {
		t.Errorf("%q, %q, hollow %v", f.Title, f.Subtitle, hollow)
	}
}
