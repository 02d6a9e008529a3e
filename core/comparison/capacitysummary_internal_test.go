package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/core/record"
)

func TestAWarningInvalidatesASearchUnlessItsStepsWereJudged(t *testing.T) {
	step := func(size float64, result StepResult) CapacityStep {
		return CapacityStep{Size: size, Result: result, Runs: []CapacityRun{{ID: 1}}}
	}
	sized := &FinalVerdict{Sizing: &Sizing{Candidates: []*Candidate{
		{Steps: []CapacityStep{step(1, StepPass), step(2, StepFail), step(4, StepNotJudged)}},
	}}}
	searched := func(result StepResult) *FinalVerdict {
		return &FinalVerdict{Capacities: []*Capacity{{Steps: []CapacityStep{step(10, result)}}}}
	}
	l := &Workload{Series: []*Series{{Name: "etcd", Rows: []*Row{{Summary: &record.Summary{RunID: 1}}}}}}
	for _, c := range []struct {
		name, series, phase string
		verdict             *FinalVerdict
		judged              bool
	}{
		{"passed nevertheless", "etcd", "load", sized, true},
		{"overloaded on purpose", "etcd", "load_2x", sized, true},
		{"not judged", "etcd", "load_4x", sized, false},
		{"whole run", "", "", sized, false},
		{"failover without a target", "etcd", "load_failover", sized, false},
		{"another series", "redis", "load", sized, false},
		{"failed capacity step", "etcd", "load", searched(StepFail), true},
		{"capacity step that was not judged", "etcd", "load", searched(StepNotJudged), false},
	} {
		warned := Caveat{Affects: []Affected{{Series: c.series, Phase: c.phase, Severity: record.SeverityInvalid}}}
		if got := c.verdict.judgedDespite(warned, l); got != c.judged {
			t.Errorf("%s: judged is %t", c.name, got)
		}
	}
}
