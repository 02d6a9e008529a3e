package kinds

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// slidesOf returns the slides that apply to a workload, by topic.
func slidesOf(t *testing.T, l *comparison.Workload) map[string]chart.Figure {
	t.Helper()
	figures := map[string]chart.Figure{}
	for _, slide := range Slides() {
		f, err := slide.Make(l, slide.Options)
		switch {
		case err == nil:
			figures[slide.Topic] = f
		case !errors.Is(err, ErrBrief):
			t.Fatalf("%s: %v", slide.Topic, err)
		}
	}
	return figures
}

// topicsWith returns the topics of the slides that have a property, in the order of a presentation.
func topicsWith(figures map[string]chart.Figure, has func(chart.Figure) bool) string {
	var topics []string
	for _, slide := range Slides() {
		if f, drawn := figures[slide.Topic]; drawn && has(f) {
			topics = append(topics, slide.Topic)
		}
	}
	return strings.Join(topics, " ")
}

func TestASlideNeedsItsSettingToVary(t *testing.T) {
	_, all := matrixOf(threeStores[:2])
	for name, c := range map[string]struct {
		keep func(record) bool
		want string
	}{
		"a matrix":   {func(record) bool { return true }, "stores replication threads latency"},
		"one store":  {func(r record) bool { return r.Store == "etcd" }, "replication threads latency"},
		"one size":   {func(r record) bool { return r.Nodes == 3 }, "stores threads latency"},
		"one setup":  {func(r record) bool { return r.Nodes == 3 && r.Threads == 16 }, "stores latency"},
		"one series": {func(r record) bool { return r.Nodes == 3 && r.Threads == 16 && r.Store == "etcd" }, ""},
	} {
		figures := slidesOf(t, comparisontest.Workload(t, only(slices.Clone(all), c.keep)))
		if got := topicsWith(figures, hasValues); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTheTitleOfTheStoresSlideHasOnlyTheDrawnMetric(t *testing.T) {
	_, all := matrixOf(threeStores[:2])
	for i, r := range all {
		if r.Store == "zookeeper" && r.Op == "set" {
			all[i].P99 *= 10
		}
	}
	f := slidesOf(t, comparisontest.Workload(t, all))["stores"]
	if strings.Contains(f.Title, "p99") || len(f.Findings) != 1 || !strings.Contains(f.Findings[0], "of set on 3 nodes with 16 threads") {
		t.Fatalf("title %q, findings %q", f.Title, f.Findings)
	}
	if !regexp.MustCompile(`worse on ZooKeeper \([\d.]+ ms against [\d.]+ ms\)`).MatchString(f.Findings[0]) {
		t.Errorf("%q lacks the values, which the slide does not draw", f.Findings[0])
	}
}

func TestASlideShowsTheSpreadOrSaysThatItCannot(t *testing.T) {
	_, all := matrixOf(threeStores[:2])
	for name, c := range map[string]struct {
		keep func(record) bool
		dots int
		note bool
	}{
		"one run":             {func(r record) bool { return r.Op == "set" && r.Repeat <= 1 }, 0, true},
		"four runs":           {func(r record) bool { return r.Op == "set" && r.Repeat <= 4 }, 4, false},
		"a range of five":     {func(r record) bool { return r.Op == "set" && r.Repeat <= 5 }, 0, true},
		"an interval of six":  {func(r record) bool { return r.Op == "set" }, 0, false},
		"combined operations": {func(r record) bool { return r.Repeat <= 4 }, 0, true},
	} {
		records := edited(only(slices.Clone(all), c.keep), func(r *record) { r.Paired = false }) // for medians
		for topic, f := range slidesOf(t, comparisontest.Workload(t, records)) {
			noted := strings.Contains(strings.Join(f.Caveats, "\n"), "few-repeats")
			if topic == "threads" { // a curve has no room for dots
				if noted != (c.note || c.dots > 0) {
					t.Errorf("%s, %s: notes %q", name, topic, f.Caveats)
				}
				continue
			}
			if topic == "latency" && name == "combined operations" { // it ranks each operation, as with four runs of one
				continue
			}
			explained := strings.Contains(f.Subtitle, "each dot is a run")
			if noted != c.note || explained != (c.dots > 0) {
				t.Errorf("%s, %s: subtitle %q, notes %q", name, topic, f.Subtitle, f.Caveats)
			}
			for _, panel := range f.Panels {
				bars := marksOfType[chart.Bars](panel)[0]
				estimates := slices.Concat(bars.Estimates...)
				for i, runs := range slices.Concat(bars.Runs...) {
					if len(runs) != c.dots || c.dots > 0 && stats.Summarize(runs).Value != estimates[i].Value {
						t.Errorf("%s, %s: the bar at %v has the dots %v", name, topic, estimates[i].Value, runs)
					}
				}
			}
		}
	}
}

func TestTheStoresSlideShowsResourceUsageUnlessTheOrderReverses(t *testing.T) {
	const usage = "writes (set); CPU time per operation; peak memory"
	const setups = "writes (set); other setups"
	for name, c := range map[string]struct {
		change func(*record)
		want   string
	}{
		"the same order": {func(*record) {}, usage},
		"a reversal": {func(r *record) {
			if r.Store == "etcd" && r.Nodes == 1 {
				r.Throughput *= 5
			}
		}, setups},
		"reserved memory": {func(r *record) {
			if r.Store != "etcd" {
				r.Options = map[string]string{"heap": "512m"}
			}
		}, "writes (set); CPU time per operation"},
		"an unmonitored store": {func(r *record) {
			if r.Store == "etcd" {
				r.Cost = measured.Cost{}
			}
		}, "writes (set)"},
	} {
		_, all := matrixOf(threeStores[:2])
		all = only(all, func(r record) bool { return r.Op == "set" })
		for i := range all {
			all[i].Cost.RSSBytes = 1 << 28
			c.change(&all[i])
		}
		var titles []string
		for _, panel := range slidesOf(t, comparisontest.Workload(t, all))["stores"].Panels {
			titles = append(titles, panel.Title)
		}
		if got := strings.Join(titles, "; "); got != c.want {
			t.Errorf("%s: got the panels %q, want %q", name, got, c.want)
		}
	}
}

func TestTheSetupsOfTheStoresSlideHaveOneScale(t *testing.T) {
	_, all := matrixOf(threeStores[:2])
	for i, r := range all {
		if r.Store == "etcd" && r.Nodes == 1 { // reverses the order
			all[i].Throughput *= 5
		}
	}
	panels := slidesOf(t, comparisontest.Workload(t, all))["stores"].Panels
	if len(panels) != 2 {
		t.Fatalf("%d panels, want the main setup and the others", len(panels))
	}
	if panels[0].Y.High == 0 || panels[0].Y.High != panels[1].Y.High || panels[0].Y.Log != panels[1].Y.Log {
		t.Errorf("the scales are %+v and %+v", panels[0].Y, panels[1].Y)
	}
}

func TestOnlyLocalRunsAreSaidToShareAMachine(t *testing.T) {
	_, all := matrixOf(threeStores[:2])
	for name, c := range map[string]struct {
		change func(*comparison.Run)
		want   bool
	}{
		"local":               {func(*comparison.Run) {}, true},
		"an existing cluster": {func(r *comparison.Run) { r.Setup.External = true }, false},
		"remote nodes":        {func(r *comparison.Run) { r.Setup.NodeHosts = []string{"ssh:a"} }, false},
		"remote load":         {func(r *comparison.Run) { r.Setup.Hosts = []string{"ssh:a"} }, false},
		"imported":            {func(r *comparison.Run) { r.Origin = &measured.Origin{} }, false},
		"another machine":     {func(r *comparison.Run) { r.Environment = -1 }, false},
	} {
		l := comparisontest.Workload(t, all)
		l.Details.Environments = []measured.Environment{{ID: l.Runs[1].Environment, CPU: "Acme", Cores: 8}, {ID: -1, CPU: "Acme", Cores: 2}}
		c.change(l.Runs[0])
		if got := condition.OnOneMachine(l); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestParametersHaveTheirUnits(t *testing.T) {
	for _, c := range []struct {
		value string
		unit  workload.Unit
		want  string
	}{
		{"100", workload.UnitBytes, "100 B"},
		{"1024", workload.UnitBytes, "1 KiB"},
		{"1025", workload.UnitBytes, "1,025 B"},
		{"0", workload.UnitPercent, "0 %"},
		{"500", workload.UnitRate, "500/s"},
		{"2s", workload.UnitDuration, "2s"},
		{"10-100", workload.UnitBytes, "10-100"},
		{"250", workload.UnitNone, "250"},
	} {
		if got := condition.WithUnit(c.value, c.unit); got != c.want {
			t.Errorf("%s in %q: got %q, want %q", c.value, c.unit, got, c.want)
		}
	}
}

func TestRedIsForWarningsThatCouldChangeTheFinding(t *testing.T) {
	_, all := matrixOf(threeStores[:2]) // zookeeper leads by 1.7 everywhere
	const main, fewThreads, neither = "etcd, 3 nodes, 16 threads", "etcd, 3 nodes, 1 thread", "etcd, 1 node, 1 thread"
	const every = "stores replication threads latency"
	for name, c := range map[string]struct {
		warning measured.Warning
		series  string
		red     string
		shown   string
	}{
		"drift":                     {warning.Drift.New(warning.Fraction(0.3)), "", "", every},
		"a cold main setup":         {warning.NotSteady.New(), main, every, every},
		"another cold setup":        {warning.NotSteady.New(), fewThreads, "threads", "threads"},
		"a cold setup in no title":  {warning.NotSteady.New(), neither, "", ""},
		"a small disturbance":       {warning.PairingDeferredWork.New(warning.Fraction(0.1)), main, "", every},
		"a large disturbance":       {warning.PairingDeferredWork.New(warning.Fraction(0.48)), main, "stores replication latency", every},
		"an invalid run of a setup": {warning.BackgroundLoad.New(warning.Fraction(0.9)), neither, every, every},
	} {
		l := comparisontest.Workload(t, all)
		caveat := comparison.Caveat{Warning: c.warning, Affects: []comparison.Affected{{Series: c.series, Severity: c.warning.Severity}}}
		l.Caveats = append(l.Caveats, caveat)
		figures := slidesOf(t, l)
		if got := topicsWith(figures, func(f chart.Figure) bool { return len(f.Warnings) > 0 }); got != c.red {
			t.Errorf("%s is red on %q, want %q", name, got, c.red)
		}
		shows := func(f chart.Figure) bool {
			return strings.Count(strings.Join(slices.Concat(f.Warnings, f.Caveats), "\n"), caveat.String()) == 1
		}
		if got := topicsWith(figures, shows); got != c.shown {
			t.Errorf("%s is shown once only on %q", name, got)
		}
	}
}
