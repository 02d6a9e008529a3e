package plot

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func methodOf(f chart.Figure) string { return strings.Join(slices.Concat(f.Notes, f.SlideFooter), " ") }

func headingsOf(f chart.Figure) (headings []string) {
	for _, p := range f.Panels {
		headings = append(headings, joinWords(p.Title, p.YLabel))
	}
	return headings
}

func TestTheFooterCountsTheRuns(t *testing.T) {
	first := records()[0].Started.Day()
	for want, keep := range map[string]func(testRecord) bool{
		"Medians of 6 runs.":                     func(testRecord) bool { return true },
		"Medians of 6 runs; on 1 node, one run.": func(r testRecord) bool { return r.Nodes > 1 || r.Started.Day() == first },
		"Each value is from one run.":            func(r testRecord) bool { return r.Started.Day() == first },
	} {
		for _, kind := range []string{"throughput", "threads", "latency"} {
			got := methodOf(figureOf(t, kind, only(records(), keep)))
			if !strings.Contains(got, want) {
				t.Errorf("%s: got %q, want %q", kind, got, want)
			}
		}
	}
}

func TestSeriesWithoutAValueAreNamed(t *testing.T) {
	failing := records()
	for i, r := range failing {
		if r.Store == "zookeeper" && r.Nodes == 3 {
			failing[i].Ops, failing[i].Errors, failing[i].Throughput = 0, 10, 0
		}
	}
	const each = "no operation succeeded in any run of ZooKeeper, 3 nodes, 1 thread; ZooKeeper, 3 nodes, 10 threads; ZooKeeper, 3 nodes, 100 threads"
	for _, kind := range []string{"latency", "throughput", "threads", "sweep", "replication", "tradeoff"} {
		f := figureOf(t, kind, failing)
		if !slices.Contains(f.Missing, each) {
			t.Errorf("%s: missing %q", kind, f.Missing)
		}
	}
	// One store has too few samples for the sweep's only percentile.
	rare := recordsOf("closed", 0, 2000, "set")
	for i, r := range rare {
		if r.Store == "etcd" {
			rare[i].Op, rare[i].Ops = "watch", 5
		}
	}
	f, err := sweepOf(t, rare, "")
	if want := "no value was measured for etcd"; err != nil || !slices.Contains(f.Missing, want) {
		t.Errorf("%v, missing %q", err, f.Missing)
	}
}

func TestAnImportHasNoFiller(t *testing.T) {
	w := comparisontest.Workload(t, edited(at("90"), func(r *testRecord) { r.Imported = true }))
	w.Version = 0
	for _, r := range w.Runs {
		r.WorkloadVersion = 0
	}
	for _, text := range []string{condition.Heading(w), strings.Join(condition.Of(w).Footer(), " ")} {
		if !strings.Contains(text, w.Name) || strings.Contains(text, "@") || strings.Contains(text, "clients") {
			t.Errorf("got %q", text)
		}
	}
}

func TestATunedElectionIsStatedWithFaults(t *testing.T) {
	for name, c := range map[string]struct {
		records []testRecord
		timeout time.Duration
		want    int
	}{
		"tuned":    {faulted(), time.Second, 1},
		"default":  {faulted(), 5 * time.Second, 0},
		"unknown":  {faulted(), 0, 0},
		"no fault": {at("90"), time.Second, 0},
	} {
		w := comparisontest.Workload(t, edited(c.records, func(r *testRecord) { r.Store = strings.Replace(r.Store, "etcd", "consul", 1) }))
		for _, r := range w.Runs {
			r.Guarantees.FailureTimeout = c.timeout
		}
		footer := strings.Join(condition.Of(w).Footer(), " ")
		if strings.Count(footer, "tuned") != c.want {
			t.Errorf("%s: got %q", name, footer)
		}
	}
}

func TestAChangeThatIsNotTheRatioOfItsBarsIsExplained(t *testing.T) {
	for _, lacksRounds := range []bool{false, true} {
		var all []testRecord
		for round := range 8 {
			for i, config := range []string{"before", "after"} {
				r := testRecord{Run: int64(len(all) + 1), Experiment: 1, Repeat: round + 1, Paired: true, Store: "etcd", Nodes: 3, Threads: 8, Op: "set", Ops: 9000}
				r.Labels = map[string]string{"config": config}
				r.Throughput = float64(1000*(round+3)*(1+2*i) + round%2)
				if !lacksRounds || i == 0 || round > 1 {
					all = append(all, r)
				}
			}
		}
		for _, kind := range []string{"answers", "throughput", "verdict"} {
			text := visibleText(t, figureOf(t, kind, all).Pictures()[0])
			if strings.Contains(text, unlikeBars) != lacksRounds {
				t.Errorf("%s, with missing rounds %v: %q", kind, lacksRounds, text)
			}
		}
	}
}

func TestATakeoverNamesItsLockDelay(t *testing.T) {
	for op, named := range map[string]bool{"crash-takeover": true, "lock": false} {
		all := edited(recordsOf("closed", 0, 2000, op), func(r *testRecord) {
			if r.Store == "etcd" {
				r.Options = map[string]string{"lock-delay": "15s"}
			}
		})
		subtitle := briefAnswers(t, all).Subtitle
		if strings.Contains(subtitle, "15 s on etcd") != named {
			t.Errorf("%s: got %q", op, subtitle)
		}
	}
}

func TestTheRunsOfAReusedClusterAreCounted(t *testing.T) {
	w := comparisontest.Workload(t, records())
	w.Caveats = append(w.Caveats, comparison.Caveat{Warning: record.Warning{Code: warning.ReusedClusters.Code}})
	bars := chart.Bars{Estimates: chart.Estimates{{{Value: 1, N: 1}}}}
	got := Kind{}.describeAverages(chart.Figure{Panels: []chart.Panel{{Marks: []chart.Mark{bars}}}}, w)
	if !strings.Contains(got, "6 runs") || !strings.Contains(got, "one cluster") {
		t.Errorf("got %q", got)
	}
}
