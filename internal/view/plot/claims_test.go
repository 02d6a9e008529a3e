package plot

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/workloads"
)

// pairedMatrix returns paired rounds of two stores and four sizes. ZooKeeper is twice as fast, unless `change` says otherwise.
func pairedMatrix(change func(*testRecord)) (all []testRecord) {
	for round := range 6 {
		for _, size := range [][2]int{{1, 1}, {1, 16}, {3, 1}, {3, 16}} {
			for i, store := range []string{"etcd", "zookeeper"} {
				r := testRecord{Run: int64(len(all) + 1), Experiment: 1, Repeat: round + 1, Paired: true, Store: store, Nodes: size[0], Threads: size[1]}
				r.Op = "set"
				r.Ops = 9000
				r.Throughput = float64(1000*(1+i) + round*i)
				r.P50, r.P99 = time.Millisecond, time.Second
				change(&r)
				all = append(all, r)
			}
		}
	}
	return all
}

func warn(r *testRecord, w record.Warning) {
	r.Warnings = []string{w.Text}
	r.WarningDetails = []record.Warning{w}
}

// redText returns the warnings of a figure as they are drawn.
func redText(f chart.Figure) (text string) {
	for _, line := range f.Warnings {
		text += f.Wordings[line]
	}
	return text
}

func TestAChartSaysThatPairedValuesAreInvalid(t *testing.T) {
	for load, invalid := range map[float64]bool{0.2: false, 0.8: true} {
		all := pairedMatrix(func(r *testRecord) { warn(r, warning.BackgroundLoad.New(warning.Fraction(load))) })
		for _, kind := range []string{"answers", "latency", "threads", "grid", "verdict", "boxplot"} {
			text := redText(figureOf(t, kind, all))
			if strings.Contains(text, "invalid") != invalid {
				t.Errorf("%s with a background load of %v: %q", kind, load, text)
			}
		}
	}
}

func TestAChartNamesAViolatedGuarantee(t *testing.T) {
	all := pairedMatrix(func(r *testRecord) {
		if r.Run == 2 {
			r.State = record.Failed
			r.Verified = record.Violated
		}
	})
	for _, kind := range []string{"answers", "latency", "threads", "replication", "grid", "verdict", "boxplot"} {
		for _, brief := range []bool{false, true} {
			k, _ := Find(kind)
			f, err := k.Make(comparisontest.Workload(t, all), Options{Brief: brief})
			if err != nil || !strings.Contains(redText(f), "violated") {
				t.Errorf("%s, brief %v: %q, %v", kind, brief, redText(f), err)
			}
		}
	}
}

func TestAWithheldLeadHasNoFactor(t *testing.T) {
	for _, failing := range []bool{false, true} {
		all := pairedMatrix(func(r *testRecord) {
			if failing && r.Store == "zookeeper" {
				r.Errors = 2 * r.Ops
			}
		})
		for _, kind := range []string{"answers", "grid", "verdict"} {
			text := ""
			for _, picture := range figureOf(t, kind, all).Pictures() {
				text += visibleText(t, picture)
			}
			explained := kind == "answers" || strings.Contains(text, finding.MostlyFailed.NoLead()) == failing
			if strings.Contains(text, "2.00×") == failing || !explained {
				t.Errorf("%s, failing %v: %q", kind, failing, text)
			}
		}
	}
}

func TestNoChartGivesALeadInLatencyToManyFailures(t *testing.T) {
	d, err := workloads.Find("create-latency")
	if err != nil {
		t.Fatal(err)
	}
	factor := regexp.MustCompile(`\d×`)
	for _, failed := range []int64{0, 19000} { // besides 20,000 that succeeded
		all := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: 6}, 1)
		for i := range all {
			all[i].Throughput = 1000 // so that only a latency can have a factor
			if all[i].Store == "etcd" {
				all[i].Errors = failed
			}
		}
		for _, kind := range []string{"answers", "latency", "verdict"} {
			text := ""
			for _, picture := range figureOf(t, kind, all).Pictures() {
				text += visibleText(t, picture)
			}
			if factor.MatchString(text) != (failed == 0) {
				t.Errorf("%s with %d failures: %q", kind, failed, text)
			}
		}
	}
}

func TestAWarningWithoutASubjectNamesItsStore(t *testing.T) {
	w := warning.PairingDeferredWork.New(warning.Float("used", 0.9), warning.Cores(2), warning.Fraction(0.45))
	all := pairedMatrix(func(r *testRecord) {
		if r.Store == "zookeeper" {
			r.Throughput *= 0.6
			warn(r, w)
		}
	})
	f := figureOf(t, "answers", all)
	text := f.Subtitle
	for _, line := range f.Caveats {
		text += f.Wordings[line]
	}
	count := strings.Count(strings.ToLower(text), w.Message)
	if count == 0 || strings.Count(text, "ZooKeeper "+w.Message) != count {
		t.Errorf("got %q", text)
	}
}

func TestAGridExplainsALeadThatIsNotTheRatioOfItsCells(t *testing.T) {
	all := pairedMatrix(func(r *testRecord) { r.Throughput *= float64(r.Repeat + 3) })
	lacksRound := moreslices.Filter(all, func(r testRecord) bool { return r.Store != "zookeeper" || r.Repeat != 1 })
	for explained, records := range map[bool][]testRecord{false: all, true: lacksRound} {
		notes := figureOf(t, "grid", records).Notes
		if strings.Contains(strings.Join(notes, " "), unlikeBars) != explained {
			t.Errorf("with a missing round %v: %q", explained, notes)
		}
	}
}

func TestAVerdictGivesOnlyTheTotalOfAMixALeadInThroughput(t *testing.T) {
	for imported, want := range map[bool][]string{false: {"all operations"}, true: {"set", "get"}} {
		var all []testRecord
		for _, r := range only(pairedMatrix(func(*testRecord) {}), func(r testRecord) bool { return r.Nodes == 1 && r.Threads == 16 }) {
			r.Imported = imported
			r.Phase = "mix"
			all = append(all, r)
			r.Op = "get"
			all = append(all, r)
		}
		f := figureOf(t, "verdict", all)
		var leading []string
		for row, lead := range f.Panels[0].Marks[0].(chart.Bars).Leads {
			if lead != "" {
				leading = append(leading, f.Panels[0].Groups[row])
			}
		}
		if !slices.Equal(leading, want) || len(f.Tables[0].Rows) != len(want) {
			t.Errorf("imported %v: got %q and %q", imported, leading, f.Tables[0].Rows)
		}
	}
}
