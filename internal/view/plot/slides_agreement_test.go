package plot

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// titlesAgree reports whether a chart repeats the title of its slide. One with further setups has the title of those,
// and one that prints no leads names only the leader.
func titlesAgree(full, brief chart.Figure) bool {
	leader, _, namesLeader := strings.Cut(full.Title, " is fastest")
	if namesLeader && ratiosOf(full) == "" && strings.HasPrefix(brief.Title, leader+" is ") {
		return true
	}
	return full.Title == brief.Title || len(full.Estimates()) != len(brief.Estimates())
}

// ownedRatiosOf is like ratiosOf, and repeats the leader that the heading of some leads names.
func ownedRatiosOf(f chart.Figure) string {
	var texts []string
	for _, p := range f.Panels {
		for _, bars := range marksOfType[chart.Bars](p) {
			for _, lead := range bars.Leads {
				texts = append(texts, strings.TrimSuffix(bars.LeadsTitle, "'s lead")+" "+lead)
			}
		}
	}
	return strings.Join(append(texts, sharedLeadsOf(f)...), "; ")
}

// expectAgreement compares each slide of a workload with its full chart, and returns the slides' topics.
func expectAgreement(t *testing.T, name string, w *concluded.Workload) (topics []string) {
	t.Helper()
	for _, s := range SlidesOf(w) {
		brief, err := s.Make(w, s.Options)
		if errors.Is(err, ErrBrief) {
			continue
		}
		full, errFull := s.Make(w, Options{})
		if err != nil || errFull != nil {
			t.Fatal(name, s.Topic, err, errFull)
		}
		topics = append(topics, s.Topic)
		drawsMore := len(full.Estimates()) > len(brief.Estimates()) && len(full.Warnings) >= len(brief.Warnings) // and warns of it
		if !titlesAgree(full, brief) || !drawsMore && !slices.Equal(full.Warnings, brief.Warnings) {
			t.Errorf("%s, %s: the chart has %q and %q, but the slide %q and %q", name, s.Topic, full.Title, full.Warnings, brief.Title, brief.Warnings)
		}
		values := full.Estimates()
		if s.Topic == "latency" {
			medians, err := s.Make(w, Options{Metric: "p50"})
			if err != nil {
				t.Fatal(err)
			}
			values = append(values, medians.Estimates()...)
		}
		for _, e := range brief.Estimates() {
			if !slices.ContainsFunc(values, func(other stats.Estimate) bool { return math.Abs(other.Value-e.Value) <= 1e-9*e.Value }) {
				t.Errorf("%s, %s: the chart lacks the slide's value %g", name, s.Topic, e.Value)
			}
		}
		for lead := range strings.SplitSeq(ratiosOf(brief), "; ") {
			if s.Topic == "stores" && !strings.Contains(ownedRatiosOf(full), lead) {
				t.Errorf("%s: the chart lacks the slide's lead %s", name, lead)
			}
		}
	}
	return topics
}

func TestLawAChartAgreesWithItsSlide(t *testing.T) {
	testenv.Slow(t)
	cases := slideCases(1)
	cases["a lost run"] = only(slices.Clone(cases["many rounds"]), func(r testRecord) bool { return r.Store != "etcd" || r.Threads != 4 || r.Repeat != 2 })
	for name, records := range cases {
		for _, cold := range []int{-1, 0, 1} {
			wl := comparisontest.Workload(t, records)
			if cold >= 0 {
				w := warning.NotSteady.New()
				series := wl.Series[cold*(len(wl.Series)-1)]
				wl.Caveats = append(wl.Caveats, comparison.Caveat{Warning: w, Affects: []comparison.Affected{{Series: series.Name, Severity: w.Severity}}})
			}
			if len(expectAgreement(t, name, summarized(wl))) == 0 {
				t.Errorf("%s has no slides", name)
			}
		}
	}
}

func TestOnSharedCoresCPUTimeLeadsReplication(t *testing.T) {
	testenv.Slow(t)
	o := openArchive(t, "archives/both-suites-5.db.gz")
	for _, selected := range []string{"experiment = 1", "experiment = 1 and store = 'etcd' and threads = 1"} {
		o.selected = selected
		full := o.draw("replication", "runs")
		brief := o.drawWith("replication", "runs", Options{Brief: true})
		if full.Panels[0].Set != metric.NodeCPU || !titlesAgree(full, brief) || !slices.Equal(valuesIn(full.Panels[0])[0], valuesIn(brief.Panels[0])[0]) {
			t.Errorf("%s: the chart has %q, and the slide %q", selected, headingsOf(full), headingsOf(brief))
		}
	}
}

func TestASweepOfOneStoreHasItsSlides(t *testing.T) {
	for _, rounds := range []int{1, 8} {
		etcd := func() []testRecord { return writesAndReads(1, threeStores[:1], rounds) }
		byThreads := only(etcd(), func(r testRecord) bool { return r.Nodes == 3 })
		for topic, records := range map[string][]testRecord{
			"threads":     byThreads,
			"replication": only(etcd(), func(r testRecord) bool { return r.Threads == 64 }),
			"settings": edited(byThreads, func(r *testRecord) {
				r.Params = map[string]string{"size": strconv.Itoa(r.Threads)}
				r.Threads = 8
			}),
		} {
			w := comparisontest.Workload(t, records)
			got := expectAgreement(t, topic, w)
			if !slices.Equal(got, []string{topic, "latency"}) {
				t.Errorf("%d rounds over %s have the slides %q", rounds, topic, got)
			}
			for _, kind := range []string{"answers", "throughput", "threads", "latency", "sweep", "tradeoff"} {
				f := figureOf(t, kind, records)
				if (rounds == 1 || kind == topic) && !strings.HasSuffix(f.Title, "?") || strings.Contains(methodOf(f), "one run") != (rounds == 1) {
					t.Errorf("%d rounds over %s, %s: %q, %q", rounds, topic, kind, f.Title, f.SlideFooter)
				}
			}
		}
	}
}

func TestEveryKindNarrowsToTheMainSetup(t *testing.T) {
	testenv.Slow(t)
	details, all := matrixOf(threeStores[:2])
	w := comparisontest.Workload(t, all)
	for _, kind := range All {
		if kind.Fits(w) != nil || kind.Name == "history" {
			continue
		}
		errRead := kind.Read(t.Context(), details, w)
		f, err := kind.Make(w, Options{Brief: true})
		if errRead != nil || err != nil || len(f.Panels) == 0 {
			t.Fatal(kind.Name, errRead, err)
		}
		texts := strings.Join(textsOf(t, kind.Name, f), " ")
		if kind.Name != "replication" && kind.Name != "grid" && strings.Contains(texts, "1 node") {
			t.Errorf("%s has %q", kind.Name, texts)
		}
	}
}

func TestTheBarsOfOneSetupShareTheirScale(t *testing.T) {
	o := openArchive(t, "archives/both-suites-5.db.gz")
	o.selected = "id = 1"
	f := o.draw("throughput", "runs")
	values := f.Estimates()
	if len(f.Panels) != 2 || len(values) != 2 {
		t.Fatalf("%d panels have the values %v", len(f.Panels), values)
	}
	for _, p := range f.Panels {
		if p.Y.High != max(values[0].Value, values[1].Value) {
			t.Errorf("the scale of %q ends at %g, with the values %v", p.Title, p.Y.High, values)
		}
	}
}
