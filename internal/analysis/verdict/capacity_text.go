package verdict

import (
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/judge"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
)

// OfCapacities returns the verdict on the searches of an experiment, in which verification
// failed in `violated` runs. It is a pass if every search has ended and a step of each has passed.
func OfCapacities(title string, all []*sizing.Capacity, violated int) *Verdict {
	attempts := Attempts{Violated: violated}
	v, tally := &Verdict{Capacities: all, Obstacles: attempts.Obstacles()}, attempts.Tally()
	for _, c := range all {
		tally.Results = append(tally.Results, judge.Decision{Status: c.Search().Status()})
	}
	v.Conclude(tally, finding.Verdict{Criterion: finding.ByCapacity, Title: title})
	return v
}
