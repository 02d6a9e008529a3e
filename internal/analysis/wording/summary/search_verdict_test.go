package summary_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestAWarningInvalidatesASearchUnlessItsStepsWereJudged(t *testing.T) {
	step := func(size float64, result sizing.StepResult) sizing.CapacityStep {
		return sizing.CapacityStep{Size: size, Result: result, Runs: []sizing.CapacityRun{{ID: 1}}}
	}
	sized := &verdict.Verdict{Sizing: &sizing.Sizing{Candidates: []*sizing.Candidate{
		{Steps: []sizing.CapacityStep{step(1, sizing.StepPass), step(2, sizing.StepFail), step(4, sizing.StepNotJudged)}},
	}}}
	searched := func(result sizing.StepResult) *verdict.Verdict {
		return &verdict.Verdict{Capacities: []*sizing.Capacity{{Steps: []sizing.CapacityStep{step(10, result)}}}}
	}
	w := &comparison.Workload{Series: []*comparison.Series{{Name: "etcd", Rows: []*comparison.Row{{Summary: &record.Summary{RunID: 1}}}}}}
	for _, c := range []struct {
		name, series, phase string
		verdict             *verdict.Verdict
		judged              bool
	}{
		{"passed nevertheless", "etcd", "load", sized, true},
		{"overloaded on purpose", "etcd", "load_2x", sized, true},
		{"not judged", "etcd", "load_4x", sized, false},
		{"whole run", "", "", sized, false},
		{"failover without a target", "etcd", "load_failover", sized, false},
		{"another series", "redis", "load", sized, false},
		{"failed capacity step", "etcd", "load", searched(sizing.StepFail), true},
		{"capacity step that was not judged", "etcd", "load", searched(sizing.StepNotJudged), false},
	} {
		warned := comparison.Caveat{Affects: []comparison.Affected{{Series: c.series, Phase: c.phase, Severity: record.SeverityInvalid}}}
		if got := summary.JudgedDespite(c.verdict, warned, w); got != c.judged {
			t.Errorf("%s: judged is %t", c.name, got)
		}
	}
}
