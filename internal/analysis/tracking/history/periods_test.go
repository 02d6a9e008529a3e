package history

import "testing"

func TestAStepThatEndsADriftIsADrift(t *testing.T) {
	for name, c := range map[string]struct {
		values []float64
		steps  int
	}{
		"a step":                  {[]float64{100, 101, 99, 100, 101, 70}, 1},
		"a step dated a day late": {[]float64{100, 101, 99, 100, 80, 70}, 1},
		"a drift":                 {[]float64{110, 100, 90, 82, 76, 70}, 0},
	} {
		last := len(c.values) - 1
		shifts := []*Shift{{Line: &Line{Values: c.values}, At: last, Before: 100, After: 70}}
		before := periodAt(last-1, shifts)
		after := periodAt(last, shifts)
		if after.Steps != c.steps || before == after {
			t.Errorf("%s goes from %+v to %+v, want %d steps", name, before, after, c.steps)
		}
	}
}
