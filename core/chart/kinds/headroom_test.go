package kinds

import (
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
)

func TestACloseStepHidesNoHigherPass(t *testing.T) {
	const (
		pass     = comparison.StepPass
		fail     = comparison.StepFail
		tooClose = comparison.StepTooClose
	)
	for results, want := range map[[3]comparison.StepResult]int{
		{tooClose, pass, fail}:     3,
		{pass, tooClose, tooClose}: 2,
		{pass, pass, pass}:         3,
		{fail, pass, pass}:         1,
	} {
		c := &comparison.Candidate{}
		for i, size := range []float64{1, 2, 4} {
			c.Steps = append(c.Steps, comparison.CapacityStep{Size: size, Result: results[i]})
		}
		got := len(drawnSteps(&comparison.Sizing{Pooled: true}, c))
		if got != want {
			t.Errorf("%v: %d steps are drawn, want %d", results, got, want)
		}
	}
}
