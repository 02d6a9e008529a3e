package plot

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
)

func TestACloseStepHidesNoHigherPass(t *testing.T) {
	const (
		pass     = sizing.StepPass
		fail     = sizing.StepFail
		tooClose = sizing.StepTooClose
	)
	for results, want := range map[[3]sizing.StepResult]int{
		{tooClose, pass, fail}:     3,
		{pass, tooClose, tooClose}: 2,
		{pass, pass, pass}:         3,
		{fail, pass, pass}:         1,
	} {
		c := &sizing.Candidate{}
		for i, size := range []float64{1, 2, 4} {
			c.Steps = append(c.Steps, sizing.CapacityStep{Size: size, Result: results[i]})
		}
		got := len(drawnSteps(&sizing.Sizing{Pooled: true}, c))
		if got != want {
			t.Errorf("%v: %d steps are drawn, want %d", results, got, want)
		}
	}
}
