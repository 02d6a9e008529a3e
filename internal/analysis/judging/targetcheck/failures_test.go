package targetcheck_test

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestTargetsThatAreMetWhileOperationsFail(t *testing.T) {
	const pass, fail, notJudged = targetcheck.Pass, targetcheck.Fail, targetcheck.NotJudged
	for _, c := range []struct {
		name    string
		failed  []int64 // of 1,000 sets, in each run; no get fails
		fault   bool
		targets []string
		want    []string
	}{
		{"none fail", []int64{0}, false, []string{"p50<5s"}, []string{pass}},
		{"1 % are tolerated", []int64{10}, false, []string{"p50<5s"}, []string{pass}},
		{"just over 1 %", []int64{11}, false, []string{"p50<5s"}, []string{notJudged}},
		{"27 %", []int64{270}, false, []string{"p50<5s", "throughput>1"}, []string{notJudged, notJudged}},
		{"a burst in one run", []int64{0, 0, 100}, false, []string{"p50<5s"}, []string{notJudged}},
		{"only the failing operation", []int64{270}, false, []string{"get:p50<5s", "set:p50<5s"}, []string{pass, notJudged}},
		{"a miss is still a miss", []int64{270}, false, []string{"p50<1ms"}, []string{fail}},
		{"accepted by a target", []int64{270}, false, []string{"p50<5s", "set:error-rate<30%"}, []string{pass, pass}},
		{"beyond that target", []int64{270}, false, []string{"set:error-rate<20%"}, []string{fail}},
		{"a target on another operation", []int64{270}, false, []string{"p50<5s", "get:error-rate<30%"}, []string{notJudged, pass}},
		{"expected during a fault", []int64{270}, true, []string{"p50<5s"}, []string{pass}},
		{"76 % are invalid", []int64{760}, false, []string{"p50<5s", "get:p50<5s"}, []string{notJudged, pass}},
		{"invalid despite a target", []int64{760}, false, []string{"p50<5s", "set:error-rate<80%"}, []string{notJudged, notJudged}},
		{"invalid despite a fault", []int64{760}, true, []string{"p50<5s"}, []string{notJudged}},
		{"invalid and missed", []int64{760}, false, []string{"set:error-rate<1%"}, []string{fail}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var records []comparisontest.Record
			for i, failed := range c.failed {
				get := comparisontest.Record{Run: int64(i + 1), Position: i, Repeat: i, Store: "s", Nodes: 1, Threads: 1, Phase: "load", Op: "get", Ops: 1000, Throughput: 1000, P50: 2 * time.Millisecond}
				if c.fault {
					get.Faults = []record.Fault{{Phase: "load", Action: "kill"}}
				}
				set := get
				set.Op, set.Ops, set.Errors = "set", 1000-failed, failed
				records = append(records, get, set)
			}
			compared := comparisontest.Compare(t, records)
			if err := targetcheck.Judge(t.Context(), compared.Comparison, comparisontest.AccountSource{Measured: comparisontest.Measured(t, records)}, c.targets); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, r := range compared.Targets {
				got = append(got, r.Result)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q: %+v", got, c.want, compared.Targets)
			}
			v := verdict.Judgement{Comparison: compared.Comparison, Targets: compared.Targets}.Verdict()
			if met := !slices.Contains(c.want, fail) && !slices.Contains(c.want, notJudged); met != (v.Status == verdict.Pass) {
				t.Errorf("verdict: %+v", v)
			}
			if mentioned := len(v.Failures) > 0; mentioned != (slices.Max(c.failed) > 0) {
				t.Errorf("failures in the verdict: %q", v.Failures)
			}
		})
	}
}

func TestTargetsOfAnOverloadedRun(t *testing.T) {
	for name, c := range map[string]struct {
		warning record.Warning
		want    string
	}{
		"the store fails every set": {warning.OperationNeverSucceeded.New(warning.Phase("load"), warning.Ops("set"), warning.Int("failed", 1000), warning.Detail("timeout")), targetcheck.Fail},
		"other invalid measurement": {warning.SamplesCorrupt.New(warning.Detail("checksum")), targetcheck.NotJudged},
	} {
		get := comparisontest.Record{
			Run: 1, Store: "s", Nodes: 1, Threads: 1, Phase: "load", Op: "get", Ops: 1000, Throughput: 1000, P50: time.Second,
			Warnings: []string{c.warning.Message}, WarningDetails: []record.Warning{c.warning},
		}
		set := get
		set.Op, set.Ops, set.Errors, set.Throughput = "set", 0, 1000, 0
		records := []comparisontest.Record{get, set}
		compared := comparisontest.Compare(t, records)
		targets := []string{"error-rate<1%", "throughput>1500", "p50<100ms"}
		if err := targetcheck.Judge(t.Context(), compared.Comparison, comparisontest.AccountSource{Measured: comparisontest.Measured(t, records)}, targets); err != nil || len(compared.Targets) != len(targets) {
			t.Fatal(err, compared.Targets)
		}
		for _, r := range compared.Targets {
			if r.Result != c.want || (r.Worst != nil) != (c.want == targetcheck.Fail) {
				t.Errorf("%s: %+v, want %s", name, r, c.want)
			}
		}
	}
}
