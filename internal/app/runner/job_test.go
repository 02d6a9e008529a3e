package runner

import (
	"errors"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestASizingFailsIfAFailedRunSaysNothingAboutItsStore(t *testing.T) {
	unusable := map[int]string{1: "run 2: the node did not start"}
	for name, c := range map[string]struct {
		outcome  executor.Outcome
		unusable map[int]string
		fails    bool
	}{
		"no failure":           {executor.Outcome{Complete: 2}, nil, false},
		"a breakdown":          {executor.Outcome{Complete: 1, Failed: 1}, nil, false},
		"the memory limit":     {executor.Outcome{Complete: 1, Failed: 1, OutOfMemory: 1}, unusable, false},
		"a store never starts": {executor.Outcome{Complete: 1, Failed: 1}, unusable, true},
		"no run is complete":   {executor.Outcome{Failed: 2}, nil, true},
	} {
		job := Job{Plan: &experiment.Plan{}}
		job.Plan.Sizing = []float64{1}
		sized := &sizing.Sizing{Candidates: []*sizing.Candidate{{Result: sizing.StepPass}, {Unusable: c.unusable}}}
		result := &Result{Result: &results.Result{Comparison: concluded.Empty()}, Outcome: c.outcome}
		result.Verdict = &verdict.Verdict{Sizing: sized}
		result.Outcome.Failure = errors.New("a failure")
		err := job.failure(t.Context(), result, nil)
		if (err != nil) != c.fails {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
