package comparison_test

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func warnings(t *testing.T, records []comparisontest.Record) []string {
	t.Helper()
	return comparisontest.Workload(t, records).Warnings
}

func TestWarnings(t *testing.T) {
	var records []comparisontest.Record
	for range 6 {
		records = append(records, comparisontest.NewRecord("etcd", 1, 1, "set", 1))
	}
	if got := warnings(t, records); len(got) != 0 {
		t.Errorf("%q", got)
	}
	if got, want := warnings(t, records[:5]), "too few repeats for a confidence interval of each median: 5 of the 6 needed; the range of the runs is shown instead, with 93.75 % confidence [caution: few-repeats]"; !slices.Equal(got, []string{want}) {
		t.Errorf("%q", got)
	}
	weaker := comparisontest.NewRecord("memory", 1, 1, "set", 1)
	weaker.Durability, weaker.Errors = "memory", 5
	want := []string{
		"too few repeats for a confidence interval of each median: 1 of the 6 needed in 1 of 2 results [caution: few-repeats]",
		"memory, 1 node, 1 thread: 5 of 105 set operations failed and are excluded from throughput and latency [caution: operations-failed]",
		"unequal guarantees: etcd: writes acknowledged after fsync on a majority; memory: writes acknowledged in memory of a majority [caution: unequal-guarantees]",
	}
	if diff := cmp.Diff(want, warnings(t, append(records, weaker))); diff != "" {
		t.Error(diff)
	}
}

func TestFailuresOfManySetupsAreOneWarning(t *testing.T) {
	var records []comparisontest.Record
	for size := range 8 {
		r := comparisontest.NewRecord("etcd", 1, 1, "set", 1)
		r.Params, r.Errors = map[string]string{"size": strconv.Itoa(size)}, int64(size)
		records = append(records, r)
	}
	want := "etcd, 1 node, 1 thread, size 7: 7 of 107 set operations failed and are excluded from throughput and latency (the worst of 7 results with failures) [caution: operations-failed]"
	if got := warnings(t, records); !slices.Contains(got, want) || len(got) != 2 {
		t.Errorf("%q", got)
	}
	if got := warnings(t, records[:7]); len(got) != 7 {
		t.Errorf("%q", got)
	}
}

func TestTheWorstFailureHasItsMostFrequentReason(t *testing.T) {
	reason := func(status string, count int64, text string) record.Failure {
		return record.Failure{Status: status, Count: count, Error: text}
	}
	large := "other: etcdserver: request is too large"
	cases := map[string]struct {
		failures [2][]record.Failure // for the two runs of the worst series
		want     string
	}{
		"not known":            {[2][]record.Failure{}, ""},
		"one":                  {[2][]record.Failure{{reason("other", 5, "etcdserver: request is too large")}}, "; 5 failed with " + large},
		"more often in a run":  {[2][]record.Failure{{reason("other", 2, "etcdserver: request is too large"), reason("timeout", 3, "timeout")}}, "; 3 failed with timeout"},
		"more often in all":    {[2][]record.Failure{{reason("other", 2, "etcdserver: request is too large"), reason("timeout", 3, "timeout")}, {reason("other", 4, "etcdserver: request is too large")}}, "; 6 failed with " + large},
		"what is said differs": {[2][]record.Failure{{reason("other", 2, "a")}, {reason("other", 3, "b")}}, "; 3 failed with other: b"},
		"nothing is said":      {[2][]record.Failure{{reason("conflict", 2, "")}}, "; 2 failed with conflict"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			first, second, better := comparisontest.NewRecord("etcd", 1, 1, "set", 1), comparisontest.NewRecord("etcd", 1, 1, "set", 1), comparisontest.NewRecord("memory", 1, 1, "set", 1)
			first.Errors, second.Errors, better.Errors = 5, 5, 1
			first.Failures, second.Failures = c.failures[0], c.failures[1]
			better.Failures = []record.Failure{reason("other", 1, "of the better one")}
			got := warnings(t, []comparisontest.Record{better, first, second})
			want := []string{
				"etcd, 1 node, 1 thread: 10 of 210 set operations failed and are excluded from throughput and latency" + c.want + " [caution: operations-failed]",
				"memory, 1 node, 1 thread: 1 of 101 set operations failed and are excluded from throughput and latency [caution: operations-failed]",
			}
			if diff := cmp.Diff(want, got[1:]); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestExcludesRunsThatLostANode(t *testing.T) {
	whole, lost, more, failed := comparisontest.NewRecord("a", 3, 1, "set", 7), comparisontest.NewRecord("a", 3, 1, "set", 1), comparisontest.NewRecord("a", 3, 1, "set", 2), comparisontest.NewRecord("a", 3, 1, "set", 3)
	lost.LostNodes, lost.Warnings, more.LostNodes = 1, []string{"node-2 ended by itself"}, 2
	failed.State, failed.LostNodes = record.Failed, 1
	one := "skipped 1 run that lost a node: see `benchctl report lost:1..`"
	cases := map[string]struct {
		records  []comparisontest.Record
		compared int
		leftOut  string
	}{
		"none":             {[]comparisontest.Record{whole}, 1, ""},
		"one of two":       {[]comparisontest.Record{whole, lost}, 1, one},
		"all":              {[]comparisontest.Record{lost}, 0, one},
		"one that failed":  {[]comparisontest.Record{whole, failed}, 1, ""},
		"several":          {[]comparisontest.Record{lost, whole, more, failed}, 1, "skipped 2 runs that lost a node: see `benchctl report lost:1..`"},
		"the same of more": {[]comparisontest.Record{whole, lost, lostAgain(lost)}, 1, "skipped 2 runs that lost a node: see `benchctl report lost:1..`"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			got := comparisontest.Compare(t, c.records)
			if got.Compared != c.compared || got.LeftOut != c.leftOut {
				t.Errorf("%d compared; %q", got.Compared, got.LeftOut)
			}
			if c.compared == 0 {
				if got.WhyEmpty() != c.leftOut || !slices.Equal(got.RunWarnings, []string{lost.Warnings[0] + " [caution: unclassified]"}) {
					t.Errorf("%q, %q", got.WhyEmpty(), got.RunWarnings)
				}
			} else if w := got.Workloads[0]; slices.Contains(w.Warnings, c.leftOut+" [caution: runs-lost-nodes]") != (c.leftOut != "") || w.Series[0].Operations[0].Throughput.Value != 7 {
				t.Errorf("%q, %+v", w.Warnings, w.Series[0].Operations[0])
			}
			m := comparisontest.Measured(t, c.records)
			m.Lost = true
			if all, err := reader.Of(m); err != nil || all.LeftOut != "" || all.Compared == c.compared && c.leftOut != "" {
				t.Errorf("%+v, %v", all, err)
			}
		})
	}
}

func TestReportsWorkloadWithoutComparedRuns(t *testing.T) {
	whole, other, lost, failed := comparisontest.NewRecord("a", 3, 1, "set", 7), comparisontest.NewRecord("b", 3, 1, "set", 7), comparisontest.NewRecord("a", 3, 1, "set", 1), comparisontest.NewRecord("b", 3, 1, "set", 1)
	lost.Workload, lost.LostNodes, failed.Workload, failed.State = "x", 1, "x", record.Failed
	c := comparisontest.Compare(t, []comparisontest.Record{whole, other, lost})
	want := []string{"x@1 is not compared: skipped 1 run that lost a node: see `benchctl report lost:1..` [caution: workload-not-compared]"}
	if diff := cmp.Diff(want, c.Absent); diff != "" {
		t.Error(diff)
	}
	more := comparisontest.NewRecord("a", 3, 1, "set", 2)
	more.Workload = "x" // only this workload's other side is excluded
	c = comparisontest.Compare(t, []comparisontest.Record{whole, other, more, failed})
	if len(c.Absent) > 0 {
		t.Errorf("%q", c.Absent)
	}
	if _, err := difference.By(c.Comparison, []string{"store"}, ""); err != nil {
		t.Fatal(err)
	}
	want = []string{"x@1 is not compared: only complete runs are compared: of 2 selected runs, skipped 1 failed [caution: workload-not-compared]"}
	if diff := cmp.Diff(want, c.Absent); diff != "" {
		t.Error(diff)
	}
}

func lostAgain(r comparisontest.Record) comparisontest.Record {
	r.Run = comparisontest.NextRunID()
	return r
}

func TestTotalsAddUpWithinAPhaseOfARun(t *testing.T) {
	set, get, later, other := comparisontest.NewRecord("a", 1, 1, "set", 30), comparisontest.NewRecord("a", 1, 1, "get", 12), comparisontest.NewRecord("a", 1, 1, "set", 5), comparisontest.NewRecord("a", 1, 1, "set", 7)
	get.Run, later.Run = set.Run, set.Run
	set.Errors, get.P99, later.Phase = 3, time.Second, "later"
	got := comparison.Totals(comparisontest.Workload(t, []comparisontest.Record{set, get, later, other}).Rows)
	if len(got) != 3 || got[0].Throughput != 42 || got[0].Ops != 200 || got[0].Errors != 3 || got[0].Op != "" || got[0].P99NS != 0 {
		t.Errorf("%+v", got)
	}
	if got[1].Throughput != 5 || got[2].Throughput != 7 {
		t.Errorf("phases or runs are mixed: %+v", got)
	}
}

func TestOnlyCompleteRunsAndMeasuredPhasesAreCompared(t *testing.T) {
	failed, warmup, kept := comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 7)
	failed.State, warmup.Warmup, failed.Warnings, kept.Warnings = record.Failed, true, []string{"of the failed one"}, []string{"a warning"}
	c := comparisontest.Compare(t, []comparisontest.Record{failed, warmup, kept})
	if c.Selected != 3 || c.Compared != 1 || len(c.Workloads) != 1 || len(c.Workloads[0].Rows) != 1 || c.Workloads[0].Rows[0].Throughput != 7 {
		t.Errorf("%+v", c)
	}
	if !slices.Equal(c.RunWarnings, []string{"a warning [caution: unclassified]"}) {
		t.Errorf("warnings of runs: %q", c.RunWarnings)
	}
	if got, want := strings.Join(c.Workloads[0].Warnings, "\n"), "only complete runs are compared: of 3 selected runs, skipped 1 failed"; !strings.Contains(got, want) {
		t.Errorf("%q", got)
	}
	if c := comparisontest.Compare(t, []comparisontest.Record{failed}); c.Selected != 1 || len(c.Workloads) != 0 || !slices.Equal(c.RunWarnings, []string{"of the failed one [caution: unclassified]"}) {
		t.Errorf("%+v", c)
	}
}

func TestMachineNoteIncludesResourceLimits(t *testing.T) {
	const start, end = "Able, 2 cores, 4 GiB of memory", ", kernel 6.1"
	for want, e := range map[string]record.Environment{
		"":                                  {},
		" (of which 0.5 cores may be used)": {CPULimit: 0.5},
		" (of which 512 MiB of memory may be used)":                {MemoryLimitBytes: 512 << 20},
		" (of which 1 core and 512 MiB of memory may be used)":     {CPULimit: 1, MemoryLimitBytes: 512 << 20},
		" (of which 1.5 cores and 1.00 GiB of memory may be used)": {CPULimit: 1.5, MemoryLimitBytes: 1 << 30},
	} {
		e.CPU, e.Cores, e.MemoryBytes, e.Kernel = "Able", 2, 4<<30, "6.1"
		measured := comparisontest.Measured(t, []comparisontest.Record{comparisontest.NewRecord("a", 1, 1, "set", 1)})
		measured.Environments = map[int64]record.Environment{1: e}
		c, err := reader.Of(measured)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{start + want + end}, c.Machines); diff != "" {
			t.Error(diff)
		}
	}
}

func TestWorkloadsAreKeptApart(t *testing.T) {
	a, b, changed := comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 2), comparisontest.NewRecord("a", 1, 1, "set", 3)
	a.Workload, b.Workload, changed.Workload = "x", "y", "y"
	changed.WorkloadSHA256 = "0123456789abcdef"
	c := comparisontest.Compare(t, []comparisontest.Record{a, b, changed})
	if got, want := c.Refs(), "x@1, y@1 (sha256 01234567…), y@1 (sha256 y…)"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if got, want := c.Workloads[1].FileName(), "y-1-01234567"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestReportsViolationsInExcludedRuns(t *testing.T) {
	failed, kept := comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 7)
	failed.State = record.Failed
	m := comparisontest.Measured(t, []comparisontest.Record{failed, kept})
	m.Verified = map[int64]record.Result{failed.Run: record.Violated, kept.Run: record.Held}
	c, err := reader.Of(m)
	if err != nil {
		t.Fatal(err)
	}
	want := "of 2 selected runs, skipped 1 failed; 1 of them violated a guarantee, first run " + strconv.FormatInt(failed.Run, 10) + " of a [invalid: runs-incomplete]"
	if got := strings.Join(c.Workloads[0].Warnings, "\n"); !strings.Contains(got, want) {
		t.Errorf("%q", got)
	}
}

func TestVerifiedCountsRuns(t *testing.T) {
	records := []comparisontest.Record{comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 1)}
	if got := comparisontest.Compare(t, records).Verified; got != nil {
		t.Errorf("%q", got)
	}
	records[0].Verified, records[1].Verified = record.Held, record.Undecided
	want := []string{"verification passed in 1 of 3 runs; verification was inconclusive in 1 of 3 runs; nothing was verified in 1 of 3 runs"}
	if diff := cmp.Diff(want, comparisontest.Compare(t, records).Verified); diff != "" {
		t.Error(diff)
	}
}

func TestComparisonAsJSON(t *testing.T) {
	text, err := json.Marshal(jsondoc.NewResults(comparisontest.Compare(t, []comparisontest.Record{comparisontest.NewRecord("a", 1, 1, "set", 1)})))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"workloads":[{"workload":"w"`, `"throughput_per_thread":{"value":1,"n":1}`, `"keys":["store","nodes","threads"]`} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %s in %s", want, text)
		}
	}
}
