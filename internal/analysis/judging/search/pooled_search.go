package search

import (
	"slices"

	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// nextPooled is [Headroom.Next] for steps whose runs are judged together. At least two runs measure the stated
// load, and further ones follow only while it is undecided. A run skips the remaining higher steps
// after a miss, so it can be given all that may still pass.
func (s Headroom) nextPooled() (choice ramp.Choice, needed bool) {
	stated := s.Steps[s.stated()]
	switch {
	case len(stated.Runs) == 0:
		choice.Multiples = s.firstMultiples()
	case stated.Overloaded:
		choice.Multiples = s.unmeasuredBelow()
	default:
		choice.Multiples = s.openAbove()
		below := s.stated() - 1
		if below >= 0 && len(s.Steps[below].Runs) == 0 && s.Best() <= s.stated() {
			// Without headroom this run may miss the target, and the step below then saves another deployment.
			choice.Multiples = slices.Insert(choice.Multiples, 0, s.Steps[below].Multiple)
		}
	}
	return choice, len(stated.Runs) < max(s.MinRuns, ramp.ConfirmingRuns) || stated.Undecided
}

// unmeasuredBelow returns the lower steps that could show which share of the stated load passes.
func (s Headroom) unmeasuredBelow() (multiples []float64) {
	for _, step := range s.Steps[s.Best()+1 : s.stated()] {
		if step.Overloaded || step.Fatal {
			break
		}
		if len(step.Runs) == 0 {
			multiples = append(multiples, step.Multiple)
		}
	}
	return multiples
}

// openAbove returns the higher steps that are unconfirmed or undecided, up to the first miss.
func (s Headroom) openAbove() (multiples []float64) {
	for _, step := range s.Steps[s.stated()+1:] {
		if step.Overloaded || step.Fatal {
			break
		}
		if len(step.Runs) < ramp.ConfirmingRuns || step.Undecided {
			multiples = append(multiples, step.Multiple)
		}
	}
	return multiples
}
