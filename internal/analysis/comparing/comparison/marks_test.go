package comparison_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestMarksOfAResult(t *testing.T) {
	warn := func(w record.Warning) func(*comparisontest.Record) {
		w.Text = w.Code
		return func(r *comparisontest.Record) { r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w} }
	}
	busy := warn(record.Warning{Code: warning.BackgroundLoad.Code, Severity: record.SeverityInvalid, Phase: "set"})
	behind := func(fraction float64) func(*comparisontest.Record) {
		return warn(record.Warning{Code: warning.RateNotReached.Code, Phase: "set", Numbers: map[string]float64{"fraction": fraction}})
	}
	failing := func(n int64) func(*comparisontest.Record) {
		return func(r *comparisontest.Record) { r.Ops, r.Errors, r.Throughput = 2000-n, n, float64(2000-n) }
	}
	slow := func(r *comparisontest.Record) { r.Ops, r.Throughput = 1000, 1000 }
	closed := func(r *comparisontest.Record) { r.Offered = record.Offered{} }
	paired := func(r *comparisontest.Record) { r.Paired = true }
	faulty := func(r *comparisontest.Record) {
		r.Faults = []record.Fault{{Phase: "set", Action: "kill", Target: "leader"}}
	}
	type changes = []func(*comparisontest.Record)
	for name, c := range map[string]struct {
		changes   changes
		metric    string
		want      []comparison.Mark
		voidsLead bool
	}{
		"healthy":                 {},
		"busy":                    {changes: changes{busy}, want: []comparison.Mark{comparison.Invalid}, voidsLead: true},
		"busy, but paired":        {changes: changes{busy, paired}, want: []comparison.Mark{comparison.Invalid}},
		"the last arrival":        {changes: changes{behind(0.009)}},
		"fell behind":             {changes: changes{behind(0.01)}, want: []comparison.Mark{comparison.Overloaded}},
		"slow without a warning":  {changes: changes{slow}, want: []comparison.Mark{comparison.Overloaded}},
		"slow in a closed loop":   {changes: changes{slow, closed}},
		"a backlog after a fault": {changes: changes{slow, behind(0.5), faulty}},
		"one failure":             {changes: changes{failing(1)}},
		"failures at the rate":    {changes: changes{failing(400)}, want: []comparison.Mark{comparison.Failing}},
		"mostly failed":           {changes: changes{failing(1500)}, want: []comparison.Mark{comparison.Invalid, comparison.Failing}, voidsLead: true},
		"their error rate":        {changes: changes{failing(1500)}, metric: metric.ErrorRate},
	} {
		t.Run(name, func(t *testing.T) {
			healthy := comparisontest.Record{Run: 1, Store: "etcd", Nodes: 1, Threads: 1, Phase: "set", Op: "set", Ops: 2000, Throughput: 2000}
			healthy.Offered.Rate = 2000
			changed := healthy
			for _, change := range c.changes {
				change(&changed)
			}
			healthy.Phase = "other"
			s := comparisontest.Workload(t, []comparisontest.Record{changed, healthy}).Series[0]
			m, _ := comparison.FindMetric(cmp.Or(c.metric, "p99"))
			got := s.Marks(m, comparison.Part{Phase: "set", Op: "set"})
			if !slices.Equal(got.List(), c.want) || got.VoidsLead != c.voidsLead {
				t.Errorf("got %v, which voids a lead: %t", got.List(), got.VoidsLead)
			}
			if other := s.Marks(m, comparison.Part{Phase: "other"}); other.List() != nil {
				t.Errorf("the other phase has %v", other.List())
			}
		})
	}
}

func TestAViolationInvalidatesOnlyItsStoreInItsExperiment(t *testing.T) {
	for experiment, want := range map[int64]bool{1: true, 2: false} {
		violator := comparisontest.Record{Run: comparisontest.NextRunID(), Store: "etcd", Experiment: experiment, State: record.Failed, Verified: record.Violated}
		w := comparisontest.Workload(t, append(comparisontest.Blocks(3, 1), violator))
		for _, s := range w.Series {
			if got := s.Marks(w.Primary(), w.Parts...); got.Has(comparison.Invalid) != (want && s.Store == "etcd") {
				t.Errorf("after a violation in experiment %d, %s has %v", experiment, s.Name, got.List())
			}
		}
	}
}
