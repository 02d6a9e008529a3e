package targetcheck_test

import (
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/target"
)

func TestTargetsNeedEveryRun(t *testing.T) {
	d, err := workload.Parse("w.yaml", []byte(`{name: w, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 1},
phases: [{name: p, for: 1s, groups: [{name: a, threads: 1, mix: {create: 1}, rate: 100}, {name: b, threads: 1, mix: {create: 1}}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	run := func(change func(*record.Account)) *targetcheck.CheckedRun {
		a := &record.Account{State: record.Complete, Threads: 2, GroupSummaries: []record.Summary{
			{Phase: "p", Group: "a", Op: "create", Ops: 90, Errors: 10, Throughput: 90, P50NS: 5, P99NS: 6},
			{Phase: "p", Group: "b", Op: "create", Ops: 900, Throughput: 900, P50NS: 7, P99NS: 8},
		}}
		if change != nil {
			change(a)
		}
		r := &targetcheck.CheckedRun{ComparedRun: &comparison.ComparedRun{Run: &a.Run}, Account: a, Input: metric.Input{Run: &a.Run}}
		if err := r.Bind(d); err != nil {
			t.Fatal(err)
		}
		r.Counted = &evidence.Record{Rows: []evidence.Row{{Phase: "p", Group: "a", Op: sample.OpCreate, Deviation: metric.Deviation{Service: 2}}}}
		return r
	}
	for _, c := range []struct {
		target string
		second func(*record.Account)
		result string
		worst  float64
		met    int
	}{
		{"p50<=7ns", nil, targetcheck.Pass, 7, 2},
		{"p50<7ns", nil, targetcheck.Fail, 7, 0},
		{"a:p50<7ns", nil, targetcheck.Pass, 5, 2},
		{"throughput>=990", nil, targetcheck.Pass, 990, 2},
		{"error-rate<=1%", nil, targetcheck.Pass, 0.01, 2},
		{"achieved>90%", nil, targetcheck.Fail, 0.9, 0},
		{"a:service-stddev<3ns", nil, targetcheck.Pass, 2, 2},
		{"p99<1s", nil, targetcheck.NotJudged, 8, 0}, // group a has too few samples
		{"p50<8ns", func(a *record.Account) { a.GroupSummaries[0].P50NS = 9 }, targetcheck.Fail, 9, 1},
		{"p50<1s", func(a *record.Account) { a.State = record.Failed }, targetcheck.NotJudged, 7, 1},
		{"p50<1s", func(a *record.Account) { a.GroupSummaries = a.GroupSummaries[1:] }, targetcheck.NotJudged, 7, 1},
		{"p50<1s", func(a *record.Account) {
			a.Warnings = []string{"x"}
			a.WarningDetails = []record.Warning{{Code: "generator-stalled", Severity: record.SeverityInvalid, Scope: record.ScopePhase, Phase: "p", Message: "x", Text: "x"}}
		}, targetcheck.NotJudged, 7, 1},
	} {
		parsed, err := target.Parse(c.target)
		if err != nil {
			t.Fatal(err)
		}
		got, _, err := targetcheck.JudgeOne(t.Context(), nil, comparison.TargetResult{}, parsed, []*targetcheck.CheckedRun{run(nil), run(c.second)}, nil)
		if err != nil || got.Result != c.result || got.Worst == nil || *got.Worst != c.worst || got.Met != c.met {
			t.Errorf("%s: got %+v, %v; want %s, %v, %d met", c.target, got, err, c.result, c.worst, c.met)
		}
	}
}
