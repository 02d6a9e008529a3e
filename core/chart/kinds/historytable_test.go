package kinds

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// weekly returns the comparison of some weeks of etcd and zookeeper, and the table of results in which
// zookeeper is twice as fast. `edit` may change the result of each week.
func weekly(t *testing.T, weeks int, edit func(week int, r *overtime.Result)) (*comparison.Comparison, *comparison.History) {
	t.Helper()
	records := slices.DeleteFunc(planted{points: weeks, apart: 7 * 24 * time.Hour, matrix: true}.records(), func(r record) bool {
		return r.Store == "raftembed" || r.Nodes != 3 || r.Threads != 100
	})
	var results []*overtime.Result
	for week := range weeks {
		r := &overtime.Result{Experiment: int64(week + 1), Paired: true, Metric: metric.Of("throughput")}
		for _, run := range records {
			if run.Experiment == r.Experiment {
				r.Runs = append(r.Runs, run.Run)
				r.Started = run.Started
			}
		}
		for _, setup := range []overtime.Setup{{Nodes: 3, Threads: 100}, {Nodes: 3, Threads: 10}, {Nodes: 1, Threads: 100}} {
			for _, op := range []string{"writes", "reads"} {
				r.Cases = append(r.Cases, overtime.Case{Setup: setup, Operation: overtime.Operation{Phase: op, Name: op}})
			}
		}
		setSpeed(r, "3.5", 500)
		edit(week, r)
		results = append(results, r)
	}
	return comparisontest.Compare(t, records), &comparison.History{OverTime: overtime.NewAnswer(overtime.Tables(results))}
}

// setSpeed sets etcd's version and throughput. That of zookeeper is 1,000.
func setSpeed(r *overtime.Result, version string, speed float64) {
	value := func(store, version string, speed float64) overtime.Value {
		subject := overtime.Subject{Side: store, Store: store, Version: version, Conditions: map[string]string{overtime.VersionKey: version}}
		return overtime.Value{Subject: subject, Estimate: stats.Estimate{Value: speed, Low: 0.98 * speed, High: 1.02 * speed, N: 6}, Runs: []float64{0.99 * speed, speed, 1.01 * speed}}
	}
	lead := 1000 / speed
	ratio := finding.Ratio{Value: lead, Low: 0.98 * lead, High: 1.02 * lead, Confidence: 0.95, Outcome: finding.Differs}
	for i := range r.Cases {
		r.Cases[i].Values = []overtime.Value{value("etcd", version, speed), value("zookeeper", "3.9", 1000)}
		r.Cases[i].Leads = []overtime.Lead{{Ahead: "zookeeper", Behind: "etcd", Ratio: ratio}}
	}
}

func drawnWeeks(t *testing.T, weeks int, o Options, edit func(int, *overtime.Result)) chart.Figure {
	t.Helper()
	c, h := weekly(t, weeks, edit)
	f, err := History(c, h, o)
	if err != nil {
		t.Fatal(err)
	}
	keepPictures(t, t.Name(), f)
	checkFrame(t, f)
	return f
}

func reversedIn(at int) func(int, *overtime.Result) {
	return func(week int, r *overtime.Result) {
		if week >= at {
			setSpeed(r, "3.6", 1250)
		}
	}
}

func TestSlideOverTimeHasLeadsAboveValues(t *testing.T) {
	f := drawnWeeks(t, 6, Options{}, reversedIn(3))
	if len(f.Panels) != 4 || f.Columns != 2 || len(f.Series) != 2 || OptionsOf(f.Provenance).By != byStore {
		t.Fatalf("%d panels in %d columns, the series %v and the options %v", len(f.Panels), f.Columns, f.Series, f.Provenance.Options)
	}
	for column := range 2 {
		top := f.Panels[column]
		leads := top.Marks[0].(chart.Lines).Estimates[1]
		values := f.Panels[2+column].Marks[0].(chart.Lines).Estimates
		for week, want := range []float64{2, 2, 2, 0.8, 0.8, 0.8} {
			if e := leads[week]; e.Value != want || e.Low != 0.98*want || values[0][week].Value != 1000/want || values[1][week].Value != 1000 {
				t.Errorf("week %d has the lead %+v and the values %v and %v", week, e, values[0][week], values[1][week])
			}
		}
		if parity := top.Marks[1].(chart.Parity); !strings.Contains(parity.Above, "ZooKeeper") || !strings.Contains(parity.Below, "etcd") {
			t.Errorf("the sides of 1× are %+v", parity)
		}
		if rules := top.Marks[2].(chart.Rules).X; !slices.Equal(rules, []chart.Rule{{At: top.X.Places[3], Label: "etcd 3.6"}}) {
			t.Errorf("the markers are %v", rules)
		}
	}
}

func TestSlideOverTimeMarksDoubtfulResults(t *testing.T) {
	f := drawnWeeks(t, 8, Options{}, func(week int, r *overtime.Result) {
		switch week {
		case 1:
			r.Invalid = "operations-failed"
		case 3:
			r.Incomplete = true
		case 4:
			r.Cases = nil
		case 6:
			r.Cases[0].Leads[0].Ratio.High = math.Inf(1)
		}
	})
	lines := f.Panels[0].Marks[0].(chart.Lines)
	for week, e := range lines.Estimates[1] {
		pale, circled := lines.Unjudged[1][week], lines.Flags[1][week]
		if pale != (week == 1 || week == 6) || circled != (week == 3) || (e.N == 0) != (week == 4) || week == 6 && e.Known() {
			t.Errorf("week %d is %+v; pale: %t, circled: %t", week, e, pale, circled)
		}
	}
}

func TestSlideOverTimeLabelsOnlyRareChanges(t *testing.T) {
	f := drawnWeeks(t, 12, Options{}, func(week int, r *overtime.Result) {
		reversedIn(7)(week, r)
		r.Cases[0].Values[0].Conditions[selection.LabelPrefix+"build"] = fmt.Sprint("b", week)
		if week == 2 {
			r.Started = r.Started.AddDate(0, 0, -7).Add(time.Hour)
		}
	})
	top := f.Panels[0]
	rules, notches := top.Marks[2].(chart.Rules).X, top.Marks[3].(chart.Notches)
	if !slices.Equal(rules, []chart.Rule{{At: 8, Label: "etcd 3.6"}}) || len(notches) != 10 {
		t.Errorf("the markers are %v and %v, on the axis %v", rules, notches, top.X.Places)
	}
}

func TestHistoryByThreads(t *testing.T) {
	f := drawnWeeks(t, 4, Options{By: "nodes,threads"}, func(_ int, r *overtime.Result) { r.Cases[2].Leads[0].Ratio.Value = 2.01 })
	if len(f.Panels) != 4 || f.Columns != 2 || len(f.Series) != 2 {
		t.Fatalf("%d panels in %d columns, and the series %v", len(f.Panels), f.Columns, f.Series)
	}
	oneNode, threeNodes := f.Panels[0].Marks[0].(chart.Lines).Estimates, f.Panels[1].Marks[0].(chart.Lines).Estimates
	if oneNode[0][0].N != 0 || oneNode[1][0].Value != 2 || threeNodes[0][0].Value != 2.01 || threeNodes[1][0].Value != 2 {
		t.Errorf("one node has %v, and three have %v", oneNode, threeNodes)
	}
	alone := drawnWeeks(t, 4, Options{By: byThreads}, func(_ int, r *overtime.Result) {
		for i := range r.Cases {
			r.Cases[i].Values = r.Cases[i].Values[:1]
			r.Cases[i].Leads = nil
		}
	})
	if e := alone.Panels[1].Marks[0].(chart.Lines).Estimates[0][0]; e.Value != 500 {
		t.Errorf("one store has %+v", e)
	}
	c, h := weekly(t, 2, reversedIn(1))
	if _, err := History(c, h, Options{By: "colour"}); !errors.Is(err, ErrHistory) {
		t.Errorf("an unknown form: %v", err)
	}
}

func TestSlideOverTimeSaysWhatItsPanelsShow(t *testing.T) {
	withFewThreads := func(week int, r *overtime.Result) {
		if week >= 2 {
			setSpeed(&overtime.Result{Cases: r.Cases[2:4]}, "3.5", 250)
		}
	}
	f := drawnWeeks(t, 4, Options{}, withFewThreads)
	values := f.Panels[2].Marks[0].(chart.Lines).Estimates[0]
	if !strings.Contains(f.Title, "fell by 50 %") || !strings.Contains(f.Subtitle, "on 3 nodes with 10 threads") || values[1].Value != 500 || values[2].Value != 250 {
		t.Errorf("the title is %q, and etcd's values are %v", f.Title, values)
	}
	f = drawnWeeks(t, 2, Options{}, func(week int, r *overtime.Result) {
		for _, c := range r.Cases {
			for i, p99 := range []float64{1e6 * float64(1+2*week), 1e6} {
				c.Values[i].P99 = stats.Estimate{Value: p99, Low: p99, High: p99, N: 3}
				c.Values[i].P99Runs = []float64{p99, p99, p99}
			}
		}
	})
	values = f.Panels[0].Marks[0].(chart.Lines).Estimates[0]
	if !strings.Contains(f.Title, "p99") || len(f.Panels) != 2 || values[1].Value != 3e6 {
		t.Errorf("the title is %q, and the first of %d panels has %v", f.Title, len(f.Panels), values)
	}
	f = drawnWeeks(t, 2, Options{}, func(_ int, r *overtime.Result) { r.Failures = "37 % of get operations failed" })
	if !strings.Contains(f.Subtitle, "37 % of get operations failed") {
		t.Errorf("the subtitle %q omits the failed requests", f.Subtitle)
	}
}

func TestHistoryChartShowsEveryNamedStore(t *testing.T) {
	var many []record
	for i := range 9 {
		many = append(many, planted{points: 10, edit: func(_ int, r *record) {
			r.Store = fmt.Sprint("store", i)
			r.Run += int64(1000 * i)
		}}.records()...)
	}
	for name, records := range map[string][]record{"one changed": historyCases()["six-of-eighteen"].records(), "nine stores": many} {
		c := comparisontest.Compare(t, records)
		c.Selection = "store:" + strings.Join(c.Stores(), ",")
		f, err := History(c, c.History(0), Options{Metric: "p99"})
		if err != nil {
			t.Fatal(err)
		}
		f, _ = f.WithoutEmpty()
		for _, store := range c.Stores() {
			if !slices.ContainsFunc(f.Series, func(s chart.Series) bool { return s.Store == store }) {
				t.Errorf("%s: %s is not among %v", name, store, f.Series)
			}
		}
	}
}
